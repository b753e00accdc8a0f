using Grpc.Core;
using Vigil.Api;
using Vigil.Client;
using Vigil.Client.Caching;
using Vigil.Client.Hosting;
using Vigil.Server.Hosting;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Impl.Client;

/// <summary>An exception that is thrown again still says where it came from.</summary>
public sealed class FailureTraceTests
{
    [Fact]
    public async Task A_refused_call_and_a_refused_cache_keep_their_stack_traces()
    {
        using var timeout = new CancellationTokenSource(Hang.Timeout);
        await using var host = await VigilHost.StartForTestAsync(timeout.Token);
        using var channel = Direct.Channel(host.Urls[0]);
        var auth = new Auth.AuthClient(channel);
        await auth.UserAddAsync(new AuthUserAddRequest { Name = "root", Password = "r" });
        await auth.UserGrantRoleAsync(new AuthUserGrantRoleRequest { User = "root", Role = "root" });
        await auth.AuthEnableAsync(new AuthEnableRequest());
        await using var nobody = VigilChannel.Connect(host.Urls[0]);
        var refusal = await Assert.ThrowsAnyAsync<RpcException>(() => nobody.GetAsync("a", timeout.Token));
        Assert.Contains("SendOnceAsync", refusal.StackTrace, StringComparison.Ordinal);
        refusal = await Assert.ThrowsAnyAsync<RpcException>(
            () => RangeCache.OpenAsync(nobody, KeySelector.Prefix("a"), timeout.Token));
        Assert.Contains("FollowAsync", refusal.StackTrace, StringComparison.Ordinal);
    }
}
