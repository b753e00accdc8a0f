using Grpc.Core;
using Vigil.Sim.Engine;
using Vigil.Sim.Harness;
using Vigil.Sim.Testing;

namespace Vigil.Sim.Suites;

/// <summary>Calls one member after another until one answers, as a client without Vigil's library does.</summary>
internal sealed class RetryingCaller(SimWorld world, VigilCluster cluster, MachineProcess process)
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(500);

    private readonly CallInvoker[] _members = cluster.Connect(process);
    private int _member = world.Choose("member", cluster.Names.Count);

    /// <summary>The virtual time at which it gives up.</summary>
    public TimeSpan Until { get; set; } = TimeSpan.MaxValue;

    /// <summary>Returns an answer; null when the time is up.</summary>
    public async Task<T?> CallAsync<T>(Func<CallInvoker, CallOptions, Task<T>> call)
        where T : class
    {
        for (var failures = 0; cluster.Now < Until; failures++)
        {
            try
            {
                // Giving up and asking again would hide a call that is never answered.
                var seconds = cluster.IsCalm ? 3600 : 1 + (5 * ((world.Choose("patience", 3) + failures) % 3));
                using var timeout = new CancellationTokenSource(TimeSpan.FromSeconds(seconds), process.Clock);
                var answer = await call(_members[_member], new CallOptions(cancellationToken: timeout.Token));

                // What may be sent again after an error may also be sent again after an answer that was lost.
                if (!world.Scheduler.Choices.Chance(ChoiceKind.Workload, "answer lost", 20))
                {
                    return answer;
                }
            }
            catch (RpcException failure)
            {
                if (cluster.IsCalm)
                {
                    world.Fail(VigilCluster.Progress, $"without a fault, {process.Name} got {failure.Status}");
                }

                _member = (_member + 1) % _members.Length;
                await process.Delay(Pause);
            }
        }

        return null;
    }
}
