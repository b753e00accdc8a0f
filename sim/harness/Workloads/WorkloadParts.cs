namespace Vigil.Sim.Harness;

/// <summary>A list within a workload from which any run of items can be removed.</summary>
/// <param name="Count">Returns the number of items.</param>
/// <param name="Without">
/// Returns the workload without the items from a start index up to an exclusive end index; null when the result would
/// not be valid.
/// </param>
internal sealed record WorkloadParts(Func<Workload, int> Count, Func<Workload, int, int, Workload?> Without)
{
    /// <summary>The parts, starting with those whose removal makes executions cheapest.</summary>
    public static readonly IReadOnlyList<WorkloadParts> All =
    [
        new(
            static workload => WorkloadShrinks.SmallerClusters(workload.World).Count(),
            static (workload, start, _) =>
                workload with { World = WorkloadShrinks.SmallerClusters(workload.World).ElementAt(start) }),
        new(
            static workload => workload.Faults.Count,
            static (workload, start, end) => workload with { Faults = Outside(workload.Faults, start, end) }),
        new(static workload => workload.Clients.Count, WithoutClients),
        new(static workload => workload.Clients.Sum(client => client.Steps.Count), WithoutSteps),
        new(
            static workload => WorkloadShrinks.Resettable(workload.World).Count(),
            static (workload, start, end) => workload with
            {
                World = RecordDefaults.Reset(
                    workload.World, WorkloadShrinks.Resettable(workload.World).Take(start..end)),
            }),
    ];

    /// <summary>
    /// Lists simpler workloads by delta debugging (Zeller, Hildebrandt 2002): without runs of each part's items, long
    /// runs first and later items before earlier ones; then with sleeps instead of steps; then with each step and fault
    /// simplified.
    /// </summary>
    /// <param name="smallest">Returns the smallest failing workload, which changes while the list is read.</param>
    public static IEnumerable<Workload> Simpler(Func<Workload> smallest)
    {
        foreach (var part in All)
        {
            for (var length = part.Count(smallest()); length > 0; length = length == 1 ? 0 : (length + 1) / 2)
            {
                for (var end = part.Count(smallest()); end > 0; end -= length)
                {
                    if (part.Without(smallest(), Math.Max(0, end - length), end) is { } smaller)
                    {
                        yield return smaller;
                    }
                }
            }
        }

        foreach (var place in Places(smallest))
        {
            Workload before;
            do
            {
                before = smallest();
                foreach (var simpler in place(before).TakeWhile(_ => ReferenceEquals(smallest(), before)))
                {
                    yield return simpler;
                }
            }
            while (!ReferenceEquals(smallest(), before));
        }
    }

    /// <summary>The places that can be simplified; each function returns the next simpler workloads.</summary>
    private static IEnumerable<Func<Workload, IEnumerable<Workload>>> Places(Func<Workload> current)
    {
        foreach (var client in Enumerable.Range(0, current().Clients.Count))
        {
            yield return smallest => WorkloadShrinks.WithSleep(smallest, client);
        }

        // Sleeps have changed the number of steps.
        var workload = current();
        for (var i = 0; i < workload.Clients.Count; i++)
        {
            for (var j = 0; j < workload.Clients[i].Steps.Count; j++)
            {
                var (client, place) = (i, j);
                yield return smallest => WorkloadShrinks.SimplerStep(smallest, client, place);
            }
        }

        for (var i = 0; i < workload.Faults.Count; i++)
        {
            var fault = i;
            yield return smallest => WorkloadShrinks.SimplerFault(smallest, fault);
        }
    }

    private static Workload? WithoutClients(Workload workload, int start, int end) =>
        end - start == workload.Clients.Count
            ? null
            : workload with { Clients = Outside(workload.Clients, start, end) };

    /// <summary>
    /// Steps are ordered by their index in the script first, so that the last ones are the ends of all scripts.
    /// </summary>
    private static Workload WithoutSteps(Workload workload, int start, int end)
    {
        var gone = workload.Clients
            .SelectMany(static (client, i) => client.Steps.Select((_, place) => (Place: place, Client: i)))
            .Order().Take(start..end).ToHashSet();
        return workload with
        {
            Clients =
            [
                .. workload.Clients.Select(
                    (client, i) => new ClientScript([.. client.Steps.Where((_, place) => !gone.Contains((place, i)))])),
            ],
        };
    }

    private static T[] Outside<T>(IReadOnlyList<T> items, int start, int end) =>
        [.. items.Take(start), .. items.Skip(end)];
}
