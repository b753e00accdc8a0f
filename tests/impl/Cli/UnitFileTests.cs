using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Impl.Cli;

/// <summary>The systemd unit is valid, and starts <c>serve</c> with valid settings.</summary>
public sealed class UnitFileTests : IDisposable
{
    private const string Start = "ExecStart=/opt/vigil/vigil serve";

    private static readonly string Unit =
        File.ReadAllText(Path.Combine(Repository.Root, "deploy/systemd/vigil.service"));

    private readonly string _folder = Directory.CreateTempSubdirectory("vigil-unit").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public void The_unit_stores_data_in_its_state_directory()
    {
        Assert.Contains($"\n{Start}\n", Unit, StringComparison.Ordinal);
        Assert.Contains("\nStateDirectory=vigil\n", Unit, StringComparison.Ordinal);
        const string set = "Environment=";
        var variables = Unit.Split('\n').Where(line => line.StartsWith(set, StringComparison.Ordinal))
            .Select(line => line[set.Length..].Replace("%S", "/var/lib", StringComparison.Ordinal));
        var (options, warnings) = ServeReading.Of("", string.Join('\n', variables));
        Assert.Empty(warnings);
        Assert.Equal(Path.GetFullPath("/var/lib/vigil"), options.DataDir);
    }

    /// <summary>By default systemd kills a service that is not ready after 90 s, and would do so for ever.</summary>
    [Fact]
    public void The_unit_waits_for_a_member_that_reads_much_data() =>
        Assert.Contains("\nTimeoutStartSec=infinity\n", Unit, StringComparison.Ordinal);

    [Theory]
    [Trait("Category", "Tools")]
    [InlineData("Type=notify", "Type=notify", "")]
    [InlineData("Type=notify", "Type=notices", "Failed to parse service type")]
    [InlineData("RestartSec=", "RestartSecs=", "Unknown key")]
    public void The_unit_passes_systemd_analyze_verify(string from, string to, string complaint)
    {
        // The program need not be installed on this machine.
        var file = Path.Combine(_folder, "vigil.service");
        var there = $"ExecStart={Environment.ProcessPath} serve";
        File.WriteAllText(
            file,
            Unit.Replace(Start, there, StringComparison.Ordinal).Replace(from, to, StringComparison.Ordinal));
        var (code, _, errors) = Programs.Of(Tool.PathOf(Tool.SystemdAnalyze), "verify", file).Run();
        Assert.Equal(0, code);
        Assert.Equal(complaint.Length > 0, errors.Contains(file, StringComparison.Ordinal));
        Assert.Contains(complaint, errors, StringComparison.Ordinal);
    }
}
