using System.Globalization;
using Vigil.Sim.Engine;

namespace Vigil.Sim.RaceFinder;

/// <summary>Plans the executions that run every pair of declared operations with every single preemption.</summary>
/// <remarks>
/// Each scenario first runs in both orders without preemption, which lists the accesses of its threads. It then runs
/// once for each access that conflicted with another thread without a common lock. Entering a lock is such an access.
/// So is reading an item of a returned sequence, because the collections of the base library report no accesses.
/// The budget may end the search, so the places in the code take turns, each with one operation after another.
/// </remarks>
/// <param name="basis">What all plans have in common.</param>
/// <param name="inputs">The generated inputs of the test, one for each of its checks.</param>
/// <param name="seed">The seed of the search.</param>
internal sealed class PairSearch(ExecutionPlan basis, IReadOnlyList<GeneratedInput> inputs, ulong seed)
{
    /// <summary>The limit of executions, as a multiple of the executions that sample scenarios.</summary>
    public const int BudgetFactor = 5;

    /// <summary>The number of states from which each pair runs.</summary>
    private const int States = 3;

    private const int Orders = 2;

    /// <summary>Limits the memory for long loops. Later visits of a site count as preemptions that are left.</summary>
    private const int MaxVisits = 200;

    private readonly int _pairs = inputs.Sum(static input => input.Pairs.Count);
    private readonly List<Preemption> _preemptions = [];
    private long _possiblePreemptions;

    /// <summary>The number of executions that have run. The caller counts them.</summary>
    public int Executions { get; set; }

    /// <summary>Returns a search that starts from the preemptions so far; null if there is no preemption.</summary>
    public MutationSearch? Mutate() => _preemptions.Count == 0
        ? null
        : new(basis, _preemptions.Select(static preemption => (preemption.Scenario, preemption.Schedule)));

    /// <summary>Lists the executions. Run each execution before you take the next, which depends on it.</summary>
    public IEnumerable<(ExecutionPlan Plan, IChooser Chooser)> Plan()
    {
        var scenarios =
            from state in Enumerable.Range(0, States)
            from input in inputs
            from number in Enumerable.Range(state * input.Pairs.Count, input.Pairs.Count)
            select new PairScenario(input, number, StepId.Mix(seed, (ulong)number));
        return scenarios.SelectMany(PlanBothOrders).Concat(PlanPreemptions());
    }

    /// <summary>Returns the part of the result line that says how much was done; empty without pairs.</summary>
    public string[] Describe()
    {
        var (orders, culture) = (_pairs * States * Orders, CultureInfo.InvariantCulture);
        var preemptions = Executions - orders;
        var done = preemptions < 0
            ? string.Create(culture, $"{Executions:n0} of {orders:n0} orders, no preemption")
            : string.Create(culture, $"{preemptions:n0} of {_possiblePreemptions:n0} single preemptions");
        var noun = _pairs == 1 ? "pair" : "pairs";
        return _pairs == 0
            ? []
            : [string.Create(culture, $"also {_pairs:n0} {noun} of operations from {States} states ({done})")];
    }

    /// <summary>A place gets a turn in one of this many rounds. The user's locks get the most turns.</summary>
    private static int IntervalOf(SharedUse use)
    {
        var isOfAsyncIterator = use.Name.StartsWith("ManualResetValueTaskSourceCore.", StringComparison.Ordinal);
        var ofKind = use.IsLock ? 1 : isOfAsyncIterator ? 32 : 3;
        var ofOwner = use.Owner == CodeOwner.Project ? 1 : use.IsOwn ? 4 : 16;
        return ofKind * ofOwner;
    }

    private static IEnumerable<Preemption> AlternateOperations(IEnumerable<Preemption> preemptions) =>
        from preemption in preemptions
        group preemption by preemption.Scenario.LaterOperation(preemption.Schedule.IsReversed) into ofOperation
        from entry in ofOperation.Index()
        orderby entry.Index
        select entry.Item;

    private IEnumerable<(ExecutionPlan, IChooser)> PlanBothOrders(PairScenario scenario)
    {
        var conflicts = new UnprotectedAccesses();
        var plan = basis with { Inputs = scenario.Choices, Sites = new SharedSites { Unprotected = conflicts } };
        List<SharedUse> forward = [], reversed = [];
        yield return PlanOrder(isReversed: false, forward);
        yield return PlanOrder(isReversed: true, reversed);
        AddPreemptions(scenario, isReversed: false, forward, conflicts);
        AddPreemptions(scenario, isReversed: true, reversed, conflicts);

        (ExecutionPlan, IChooser) PlanOrder(bool isReversed, List<SharedUse> accesses)
        {
            var chooser = scenario.ChooserFor(new PairSchedule(isReversed));
            return (plan with { OnPreemptible = Record }, chooser);

            void Record(SharedUse use)
            {
                if (chooser.IsAtPair)
                {
                    accesses.Add(use);
                }
            }
        }
    }

    private void AddPreemptions(
        PairScenario scenario, bool isReversed, List<SharedUse> accesses, UnprotectedAccesses conflicts)
    {
        var visits = new Dictionary<string, int>(StringComparer.Ordinal);
        var firstConflict = accesses.FindIndex(conflicts.Contains);
        foreach (var (index, use) in accesses.Index())
        {
            var visit = visits[use.Site] = visits.GetValueOrDefault(use.Site) + 1;
            var isSameAsOtherOrder = index == firstConflict && use.IsLock;
            var mayConflict = conflicts.Contains(use) || use == ScenarioControl.ItemAccess;
            if (!mayConflict || isSameAsOtherOrder)
            {
                continue;
            }

            _possiblePreemptions++;
            if (visit <= MaxVisits)
            {
                var afterLock = use.IsLock ? accesses.ElementAtOrDefault(index + 1) : null;
                var schedule = new PairSchedule(isReversed, use.Site, visit);
                _preemptions.Add(new Preemption(scenario, schedule, use, afterLock));
            }
        }
    }

    private IEnumerable<(ExecutionPlan, IChooser)> PlanPreemptions()
    {
        var shuffled = _preemptions.Index().OrderBy(entry => StepId.Mix(seed, (ulong)entry.Index))
            .Select(static entry => entry.Item);
        var ordered =
            from place in shuffled.GroupBy(static preemption => (preemption.Use, preemption.AfterLock))
            from entry in AlternateOperations(place).Index()
            orderby (entry.Index + 1L) * IntervalOf(place.Key.Use), entry.Index
            select entry.Item;
        foreach (var (scenario, schedule, use, _) in ordered)
        {
            var plan = basis with { Inputs = scenario.Choices, Focus = new HashSet<string> { use.Site } };
            yield return (plan, scenario.ChooserFor(schedule));
        }
    }

    /// <summary>A scenario with one preemption.</summary>
    /// <param name="Scenario">The scenario.</param>
    /// <param name="Schedule">The schedule.</param>
    /// <param name="Use">The access before which the thread is preempted.</param>
    /// <param name="AfterLock">The access after a lock, which distinguishes the callers of a method that locks.</param>
    private sealed record Preemption(PairScenario Scenario, PairSchedule Schedule, SharedUse Use, SharedUse? AfterLock);
}
