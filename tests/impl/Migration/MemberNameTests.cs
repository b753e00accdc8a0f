using Vigil.Server.Hosting;
using Vigil.Storage;
using Xunit;

namespace Vigil.Tests.Impl.Migration;

/// <summary>
/// Each member of an etcd cluster becomes a Vigil member with its own directory, all from the same file.
/// </summary>
public sealed class MemberNameTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("vigil-members-");

    private string File => In("etcd.db");

    [Fact]
    public async Task A_member_of_a_larger_cluster_is_selected_by_name()
    {
        await WriteAsync("a", "b");
        var (code, _, errors) = await EtcdMember.TryAsync("migrate", File, "--data-dir", In("none"));
        Assert.Equal(128, code);
        Assert.Contains("no member of etcd's cluster is called default: the members are a, b.", errors, default);
        Assert.False(Directory.Exists(In("none")));

        var identities = new List<StorageIdentity>();
        foreach (var name in (string[])["a", "b"])
        {
            var printed = await EtcdMember.RunAsync("migrate", File, "--data-dir", In(name), "--name", name);
            Assert.Contains(
                $"The directory is for member {name} of a, b; start it with: vigil serve --name {name}",
                printed, default);
            identities.Add(await MemberDirectory.IdentityAsync(MemberDirectory.Open(In(name)))
                ?? throw new InvalidOperationException("There is no member."));
        }

        Assert.Equal(identities[0].ClusterId, identities[1].ClusterId);
        Assert.NotEqual(identities[0].MemberId, identities[1].MemberId);
    }

    [Fact]
    public async Task A_new_initial_cluster_can_replace_the_old_members()
    {
        await WriteAsync("a", "b");
        var printed = await EtcdMember.RunAsync(
            "migrate", File, "--data-dir", In("c"), "--name", "c", "--initial-cluster", "c=http://10.0.0.9:2380",
            "--initial-advertise-peer-urls", "http://10.0.0.9:2380");
        Assert.Contains("The directory is for member c of c;", printed, default);
    }

    [Fact]
    public async Task The_name_of_a_single_member_may_be_omitted()
    {
        await WriteAsync("infra");
        var printed = await EtcdMember.RunAsync("migrate", File, "--data-dir", In("one"));
        Assert.Contains("vigil serve --name infra --data-dir", printed, default);
        var (code, _, errors) = await EtcdMember.TryAsync("migrate", File, "--data-dir", In("one"));
        Assert.Equal(1, code);
        Assert.Contains("not empty", errors, default);
    }

    [Fact]
    public async Task A_directory_without_the_etcd_log_is_rejected()
    {
        await WriteAsync("a");
        Directory.CreateDirectory(In("etcd/member/snap"));
        System.IO.File.Move(File, In("etcd/member/snap/db"));
        var (code, _, errors) = await EtcdMember.TryAsync("migrate", In("etcd"), "--data-dir", In("vigil"));
        Assert.Equal(1, code);
        Assert.StartsWith("Error: etcd's WAL was not found next to", errors, default);
        (code, _, errors) = await EtcdMember.TryAsync("migrate", In("etcd/member/snap"), "--data-dir", In("vigil"));
        Assert.Equal(1, code);
        Assert.StartsWith("Error: etcd's WAL was not found next to", errors, default);
        await EtcdMember.RunAsync("migrate", In("etcd/member/snap/db"), "--data-dir", In("vigil"));
        (code, _, errors) = await EtcdMember.TryAsync("migrate", In("vigil"), "--data-dir", In("again"));
        Assert.Equal(1, code);
        Assert.Contains("it is not an etcd 3 data directory", errors, default);
    }

    public void Dispose() => _folder.Delete(recursive: true);

    private string In(string name) => Path.Combine(_folder.FullName, name);

    private Task WriteAsync(params string[] members)
    {
        var file = new InlineBoltFile().Add("key").Add("lease").Add("meta");
        for (var i = 0; i < members.Length; i++)
        {
            file.Add("members", $"8e9e05c52164694{i}", System.Text.Encoding.UTF8.GetBytes(
                $$"""{"id":{{i + 1}},"peerURLs":["http://10.0.0.{{i + 1}}:2380"],"name":"{{members[i]}}"}"""));
        }

        return System.IO.File.WriteAllBytesAsync(File, file.ToArray());
    }
}
