using Grpc.Core;
using Vigil.Api;
using Vigil.Sim.Engine;
using Vigil.Sim.Harness;
using Vigil.Sim.Testing;

namespace Vigil.Sim.Etcd;

/// <summary>Waits until a simulated store responds, checks that it is new, and finds out which calls it has.</summary>
/// <param name="world">The world of the execution.</param>
/// <param name="process">The process that makes the calls.</param>
/// <param name="server">The connection.</param>
/// <param name="skipsRevisions">Whether a new store can be at any revision.</param>
internal sealed class StoreProbe(SimWorld world, SimProcess process, CallInvoker server, bool skipsRevisions)
{
    private const int MaxAttempts = 120;
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);

    /// <summary>Returns what the store supports.</summary>
    /// <param name="declared">The features that aren't excluded.</param>
    /// <exception cref="InvalidOperationException">The store can't be checked.</exception>
    public async Task<Support> RunAsync(Support declared)
    {
        if (!await IsImplementedAsync(RequireEmptyAsync))
        {
            throw new InvalidOperationException("The call KV/Range is unimplemented. Bind the store's KV service.");
        }

        return await declared.ProbeAsync(server, IsImplementedAsync);
    }

    private async Task RequireEmptyAsync(CancellationToken stop)
    {
        var all = ModelMapping.ToApi(new Model.RangeRequest(EdgeCaseKeys.RangeOf(0, Narrowing.AllKeys)));
        var read = await new KV.KVClient(server).RangeAsync(all, cancellationToken: stop);
        if ((ModelMapping.RevisionOf(read.Header) != 1 && !skipsRevisions) || read.Kvs.Count > 0)
        {
            throw new InvalidOperationException(
                $"The check needs an empty store at revision 1, but it found {read.Kvs.Count} keys at revision "
                + $"{read.Header.Revision}. Create a new store in each execution, and don't write to it.");
        }
    }

    private async Task<bool> IsImplementedAsync(Func<CancellationToken, Task> call)
    {
        for (var attempt = 1; ; attempt++)
        {
            using var timeout = new CancellationTokenSource(Timeout, process.Clock);
            try
            {
                await call(timeout.Token);
                return true;
            }
            catch (RpcException failure) when (!Support.MayBeTransient(failure))
            {
                return failure.StatusCode != StatusCode.Unimplemented;
            }
            catch (RpcException failure)
            {
                if (attempt == MaxAttempts)
                {
                    world.Fail(VigilCluster.Progress, $"{attempt} calls failed, the last with {failure.Status}.");
                }
            }
            catch (BrokenException broken)
            {
                world.Fail(Law.CompactionError.Name, broken.Message);
            }

            await Task.Delay(TimeSpan.FromMilliseconds(Math.Min(1_000, 10 * attempt * attempt)), process.Clock);
        }
    }
}
