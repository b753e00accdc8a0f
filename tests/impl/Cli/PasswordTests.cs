using Vigil.Client.Hosting;
using Vigil.Server.Hosting;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Impl.Cli;

/// <summary>Each command asks for the password once, and reads one line of its input.</summary>
public sealed class PasswordTests
{
    /// <summary>Separate processes, since a command checks whether its input is a terminal.</summary>
    [Fact]
    [Trait("Category", "Long")]
    [Trait("Category", "Tools")]
    public async Task The_password_is_read_once_for_any_number_of_connections()
    {
        using var timeout = new CancellationTokenSource(Hang.Timeout);
        await using var host = await VigilHost.StartForTestAsync(timeout.Token);
        using var client = VigilChannel.Connect(host.Urls[0]);
        await client.AddUserAsync("root", "right", timeout.Token);
        await client.GrantRoleAsync("root", "root", timeout.Token);
        await client.EnableAuthAsync(timeout.Token);
        var (code, output, errors) = await VigilShell.RunAsync(
            host.Urls[0],
            """
            set -e
            two="$ETCDCTL_ENDPOINTS,$ETCDCTL_ENDPOINTS"
            printf 'right\n' | vigil --user root --endpoints "$two" endpoint status > /dev/null
            printf 'right\n\nput a 1\n\n\n' | vigil --user root txn
            printf 'new\nright\n' | vigil --user root user add alice --interactive=false
            """,
            timeout.Token);
        Assert.True(code == 0, errors);
        Assert.Equal("SUCCESS\n\nOK\nUser alice created\n", output);
    }

    /// <summary>Editors on Windows put a byte order mark before the text, where nobody sees it.</summary>
    [Fact]
    [Trait("Category", "Tools")]
    public async Task A_byte_order_mark_is_skipped_in_a_transaction_and_refused_in_a_password()
    {
        using var timeout = new CancellationTokenSource(Hang.Timeout);
        await using var host = await VigilHost.StartForTestAsync(timeout.Token);
        var (code, output, errors) = await VigilShell.RunAsync(
            host.Urls[0],
            """
            printf '\xef\xbb\xbfmod("k") = "0"\r\n\r\nput k 1\r\n\r\n\r\n' | vigil txn
            printf '\xff\xfem\0o\0d\0' | vigil txn
            printf '\xef\xbb\xbfsecret\n' | vigil user add alice --interactive=false
            """,
            timeout.Token);
        Assert.Equal((128, "SUCCESS\n\nOK\n"), (code, output));
        Assert.Contains("the input is UTF-16: save it as UTF-8", errors, StringComparison.Ordinal);
        Assert.Contains("the password begins with a byte order mark", errors, StringComparison.Ordinal);
    }
}
