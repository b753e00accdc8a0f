using Vigil.Sim.Harness;

namespace Vigil.Sim.Audit;

/// <summary>Generates smaller variants of a story, starting with the largest reductions.</summary>
internal static class StoryShrinks
{
    private static readonly int[] Sizes = [1, 3];

    /// <summary>Returns the smaller variants. None equals <paramref name="story"/>.</summary>
    public static IEnumerable<AuditPlan> Of(AuditPlan story)
    {
        foreach (var faults in WorkloadShrinks.Without(story.Faults))
        {
            yield return story with { Faults = faults };
        }

        for (var client = 0; client < story.Clients.Count && story.Clients.Count > 1; client++)
        {
            yield return WithoutClient(story, client);
        }

        foreach (var merged in Merged(story))
        {
            yield return merged;
        }

        for (var client = 0; client < story.Clients.Count; client++)
        {
            var count = story.Clients[client].Steps.Count;
            for (var length = count; length >= 1; length /= 2)
            {
                for (var start = 0; start < count; start += length)
                {
                    yield return WithoutSteps(story, client, start, Math.Min(length, count - start));
                }
            }
        }

        foreach (var simpler in Simpler(story))
        {
            yield return simpler;
        }
    }

    /// <summary>
    /// Merges two clients into one that executes their steps sequentially, which removes their dependence on timing.
    /// </summary>
    public static IEnumerable<AuditPlan> Merged(AuditPlan story)
    {
        for (var first = 0; first < story.Clients.Count; first++)
        {
            for (var second = 0; second < story.Clients.Count; second++)
            {
                if (first != second)
                {
                    yield return Merge(story, first, second);
                }
            }
        }
    }

    private static AuditPlan Merge(AuditPlan story, int first, int second)
    {
        var before = story.Clients[first].Steps;
        var merged = WithSteps(story, first, [.. before, .. story.Clients[second].Steps]) with
        {
            Faults =
            [
                .. story.Faults.Select(fault => fault.Client == second
                    ? fault with
                    {
                        Client = first,
                        Step = fault.Step + before.Count,
                        UntilStep = fault.UntilStep + before.Count,
                    }
                    : fault),
            ],
        };
        return WithoutClient(merged, second);
    }

    private static IEnumerable<AuditPlan> Simpler(AuditPlan story)
    {
        foreach (var members in Sizes.Where(members => members < story.Members
            && story.Faults.All(fault => fault.Member < members)))
        {
            yield return story with { Members = members };
        }

        foreach (var setting in story.Settings.Keys)
        {
            yield return story with
            {
                Settings = new SortedDictionary<Setting, int>(
                    story.Settings.Where(other => other.Key != setting).ToDictionary()),
            };
        }

        for (var client = 0; client < story.Clients.Count; client++)
        {
            var steps = story.Clients[client].Steps;
            for (var place = 0; place < steps.Count; place++)
            {
                foreach (var step in Simpler(steps[place]))
                {
                    yield return WithSteps(story, client, [.. steps.Take(place), step, .. steps.Skip(place + 1)]);
                }
            }
        }

        for (var place = 0; place < story.Faults.Count; place++)
        {
            var fault = story.Faults[place];
            AuditFault[] candidates =
            [
                fault with { AtMs = 0 }, fault with { AtMs = fault.AtMs / 2 }, fault with { UntilStep = null },
                fault with { Printed = null, Member = Math.Max(fault.Member, AuditFault.Follower) },
            ];
            foreach (var simpler in candidates.Where(simpler => simpler != fault))
            {
                var at = place;
                yield return story with { Faults = [.. story.Faults.Select((old, i) => i == at ? simpler : old)] };
            }
        }
    }

    private static IEnumerable<AuditStep> Simpler(AuditStep step) =>
    [
        .. RecordDefaults.Resets(step),
        .. step.Times > 3 ? [step with { Times = step.Times / 2 }] : Array.Empty<AuditStep>(),
        .. WorkloadShrinks.Simpler(step.Do).Select(simpler => step with { Do = simpler }),
    ];

    /// <summary>
    /// Removes a client. Faults anchored to its steps are anchored to the start of the round instead.
    /// </summary>
    private static AuditPlan WithoutClient(AuditPlan story, int client) => story with
    {
        Clients = [.. story.Clients.Where((_, i) => i != client)],
        Faults =
        [
            .. story.Faults.Select(fault => fault.Client == client
                ? fault with { Client = null, Step = 0, UntilStep = null }
                : fault.Client > client ? fault with { Client = fault.Client - 1 } : fault),
        ],
    };

    /// <summary>Removes steps of a client. Faults anchored to them are anchored to the step that follows.</summary>
    private static AuditPlan WithoutSteps(AuditPlan story, int client, int start, int length)
    {
        var steps = story.Clients[client].Steps;
        return WithSteps(story, client, [.. steps.Take(start), .. steps.Skip(start + length)]) with
        {
            Faults =
            [
                .. story.Faults.Select(fault => fault.Client != client ? fault : fault with
                {
                    Step = Moved(fault.Step),
                    UntilStep = fault.UntilStep is { } until ? Math.Max(Moved(fault.Step) + 1, Moved(until)) : null,
                }),
            ],
        };

        int Moved(int step) => step < start ? step : Math.Max(start, step - length);
    }

    /// <summary>Returns the story with the steps of one client replaced.</summary>
    public static AuditPlan WithSteps(AuditPlan story, int client, IReadOnlyList<AuditStep> steps) => story with
    {
        Clients = [.. story.Clients.Select((old, i) => i == client ? old with { Steps = steps } : old)],
    };
}
