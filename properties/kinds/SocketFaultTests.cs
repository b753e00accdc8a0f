using System.Net;
using System.Net.Sockets;
using Xunit;

namespace Vigil.Properties.Kinds;

/// <summary>
/// Tests that pass on the loopback address, and each of which fails with one kind of fault of a network.
/// </summary>
public sealed class SocketFaultTests
{
    [Fact]
    public async Task One_read_gets_the_whole_message() => Assert.True(await SendAsync() is null or { Length: 5 });

    [Fact]
    public async Task The_message_arrives_soon() =>
        Assert.True(await SendAsync() is null or { Took.TotalSeconds: < 5 });

    [Fact]
    public async Task The_message_arrives() => Assert.NotNull(await SendAsync());

    private static async Task<(int Length, TimeSpan Took)?> SendAsync()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        using var client = new TcpClient();
        await client.ConnectAsync((IPEndPoint)listener.LocalEndpoint);
        using var server = await listener.AcceptSocketAsync();
        var begin = TimeProvider.System.GetTimestamp();
        try
        {
            await client.Client.SendAsync("hello"u8.ToArray());
            return (await server.ReceiveAsync(new byte[5]), TimeProvider.System.GetElapsedTime(begin));
        }
        catch (SocketException)
        {
            return null;
        }
    }
}
