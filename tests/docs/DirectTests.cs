using System.Text.RegularExpressions;
using Xunit;

namespace Vigil.Tests.Docs;

/// <summary>Tests connect to their servers directly, whatever proxy a developer's environment names.</summary>
public sealed partial class DirectTests
{
    private static readonly string[] Folders = ["properties/", "scenarios/", "interop/"];

    /// <summary>
    /// OneProcess.cs and FaultTests.cs make no network connections: their server runs in the client's process.
    /// WebTests.cs turns proxies off itself.
    /// </summary>
    [Fact]
    public void Only_the_listed_files_create_connections() => Assert.Equal(
        [
            "interop/differential/Server.cs", "interop/fuzz/MemberProcess.cs", "tests/sim/Control/FaultTests.cs",
            "tests/fixtures/threads/OneProcess.cs", "tests/fixtures/threads/WebTests.cs", "tests/support/Direct.cs",
        ],
        Sources.All()
            .Where(source => !source.Path.EndsWith("DirectTests.cs", StringComparison.Ordinal)
                && Folders.Any(folder => source.Path.StartsWith(folder, StringComparison.Ordinal))
                && Connection().IsMatch(source.Text))
            .Select(source => source.Path)
            .Order(StringComparer.Ordinal));

    [GeneratedRegex(@"\bGrpcChannel\.ForAddress\(|new HttpClient\b|new SocketsHttpHandler\b|new HttpClientHandler\b")]
    private static partial Regex Connection();
}
