using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Impl.Cli;

/// <summary>The script <c>deploy/cluster/run</c>, with a fake <c>vigil</c> that only prints messages.</summary>
public sealed class ClusterScriptTests : IDisposable
{
    /// <summary>Often enough for the script to look for a log before the member has created it.</summary>
    private const int Starts = 10;

    /// <summary>A member that runs until all URLs have been announced.</summary>
    private const string Member = """
        #!/usr/bin/env bash
        echo "The data are in memory."
        until grep -q ENDPOINTS "${0%/*}/output"; do :; done
        """;

    private readonly string _folder = Directory.CreateTempSubdirectory("vigil-run-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    [Trait("Category", "Tools")]
    public async Task The_cluster_script_starts_in_a_new_directory_without_errors()
    {
        var member = Path.Combine(_folder, "member");
        await File.WriteAllTextAsync(member, Member);
        var script = $"""
            chmod +x '{member}'
            for i in $(seq {Starts}); do
              : >'{_folder}/output'
              '{Repository.Root}/deploy/cluster/run' --dir "{_folder}/$i" --vigil '{member}' >>'{_folder}/output'
            done
            """;
        var (code, _, errors) = await Programs.Of(Tool.PathOf(Tool.Bash), "--norc", "-c", script).RunAsync();
        Assert.Equal((0, ""), (code, errors));
    }
}
