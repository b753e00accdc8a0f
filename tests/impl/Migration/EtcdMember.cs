using Vigil.Cli;
using Vigil.Client;
using Vigil.Client.Hosting;
using Vigil.Server.Hosting;
using Vigil.Sim.Audit;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Impl.Migration;

/// <summary>A real etcd with one member, and commands that migrate its data.</summary>
internal sealed class EtcdMember : IAsyncDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("vigil-migration-");
    private Fleet? _fleet;

    /// <summary>A client without a user.</summary>
    public VigilClient Client { get; private set; } = VigilChannel.Connect("http://127.0.0.1:1");

    /// <summary>The client URL.</summary>
    public string Url => Started.Urls[0];

    /// <summary>Its data directory.</summary>
    public string DataDir => Path.Combine(_folder.FullName, Started.Processes[0].Name);

    private Fleet Started => _fleet ?? throw new InvalidOperationException("It is started first.");

    public static Task<EtcdMember> StartAsync(params string[] flags) => StartAsync(new EtcdMember(), flags);

    /// <summary>Saves a server's snapshot in etcd's format, and starts an etcd that etcdctl restores from it.</summary>
    public static async Task<EtcdMember> RestoreAsync(string url, params string[] flags)
    {
        var member = new EtcdMember();
        var (file, directory) = (member.In("exported.db"), member.In("restored"));
        await RunAsync(["--endpoints", url, .. flags, "snapshot", "save", file, "--etcd-format"]);
        Assert.Equal(
            await RunAsync("snapshot", "status", file), await EtcdctlAsync("snapshot", "status", file));
        await EtcdctlAsync("snapshot", "restore", file, "--data-dir", directory);
        return await StartAsync(member, ["--data-dir", directory]);
    }

    private static async Task<string> EtcdctlAsync(params string[] words)
    {
        var (code, output, errors) =
            await Programs.Of(Tool.PathOf(Tool.Etcdctl), words).WithVariable("ETCDCTL_API", "3").RunAsync();
        Assert.True(code == 0, errors);
        return output;
    }

    private static async Task<EtcdMember> StartAsync(EtcdMember member, string[] flags)
    {
        var program = ServerProgram.Etcd(Tool.PathOf(Tool.Etcd)).WithFlags(flags);
        member._fleet = await Fleet.StartAsync(new FleetOptions(program, Members: 1, member._folder.FullName));
        member.Client.Dispose();
        member.Client = VigilChannel.Connect(member.Url);
        return member;
    }

    /// <summary>A path in a folder that is deleted with this object.</summary>
    public string In(string name) => Path.Combine(_folder.FullName, name);

    /// <summary>Kills etcd with SIGKILL.</summary>
    public Task KillAsync() => Started.KillAsync(0);

    /// <summary>Stops etcd with SIGTERM and waits until it has ended.</summary>
    public async Task StopAsync()
    {
        var process = Started.Processes[0].Current ?? throw new InvalidOperationException("It is stopped once.");
        process.Terminate();
        await process.WaitForExitAsync(CancellationToken.None);
    }

    /// <summary>Saves a snapshot with Vigil's command line.</summary>
    public async Task<string> SaveAsync(params string[] flags)
    {
        var file = In("snapshot.db");
        await RunAsync(["--endpoints", Url, .. flags, "snapshot", "save", file]);
        return file;
    }

    /// <summary>Runs a command of Vigil, which must succeed.</summary>
    /// <returns>Its output.</returns>
    public static async Task<string> RunAsync(params string[] words)
    {
        var (code, output, errors) = await TryAsync(words);
        Assert.True(code == 0, $"vigil {string.Join(' ', words)}: exit {code}\n{output}{errors}");
        return output;
    }

    /// <summary>Runs a command of Vigil.</summary>
    public static async Task<(int Code, string Output, string Errors)> TryAsync(params string[] words)
    {
        using var output = new MemoryStream();
        using var errors = new StringWriter { NewLine = "\n" };
        var code = await VigilCommand.RunAsync(words, new Terminal(Stream.Null, output, errors));
        return (code, System.Text.Encoding.UTF8.GetString(output.ToArray()), errors.ToString());
    }

    /// <summary>Starts a Vigil member on a directory, in this process.</summary>
    public static Task<VigilHost> ServeAsync(string directory, string name, CancellationToken cancellationToken) =>
        VigilHost.StartAsync(
            new VigilServerOptions
            {
                DataDir = directory,
                Name = name,
                ListenClientUrls = ["http://127.0.0.1:0"],
                Cluster = new ClusterOptions { ListenPeerUrls = ["http://127.0.0.1:0"] },
            },
            cancellationToken);

    public async ValueTask DisposeAsync()
    {
        Client.Dispose();
        if (_fleet is not null)
        {
            await _fleet.DisposeAsync();
        }

        _folder.Delete(recursive: true);
    }
}
