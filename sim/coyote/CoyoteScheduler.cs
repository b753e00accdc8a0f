using System.Collections;
using System.Diagnostics;
using System.Reflection;
using System.Runtime.CompilerServices;
using Microsoft.Coyote;
using Microsoft.Coyote.Runtime;
using Vigil.Sim.Strategies;
using TestReport = Microsoft.Coyote.SystematicTesting.TestReport;

namespace Vigil.Sim.Coyote;

/// <summary>Coyote's operation scheduler, without a runtime or threads. Not thread-safe.</summary>
/// <remarks>Coyote 1.7.11 has no public API for its scheduler. No other file uses Coyote's internal members.</remarks>
internal sealed class CoyoteScheduler
{
    /// <summary>The maximum number of priority changes or delays in an execution, as in Coyote's portfolio.</summary>
    private const uint Bound = 10;

    /// <summary>The number of decisions after which fair PCT turns random: about half of a sweep's execution.</summary>
    private const uint UnfairDecisions = 200;

    private const string SchedulerType = "Microsoft.Coyote.Runtime.OperationScheduler, Microsoft.Coyote";
    private const string OperationType = "Microsoft.Coyote.Runtime.ControlledOperation, Microsoft.Coyote";

    private const BindingFlags AnyMember =
        BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Instance | BindingFlags.Static;

    private static readonly FieldInfo Status = Member<FieldInfo>("Runtime.ControlledOperation", "Status");
    private static readonly object Enabled = Enum.Parse(Status.FieldType, nameof(Enabled));
    private static readonly object Completed = Enum.Parse(Status.FieldType, nameof(Completed));
    private static readonly Type OperationList = typeof(List<>).MakeGenericType(TypeOf("Runtime.ControlledOperation"));

    /// <summary>An operation needs a runtime. This one runs nothing, and keeps one operation per ID.</summary>
    private static readonly object? Runtime = Member<MethodInfo>("Runtime.RuntimeProvider", "CreateWithConfiguration")
        .Invoke(null, [null, null, null, null]);

    private static readonly object Log = Create("Logging.LogWriter", Configuration.Create(), false);

    private static readonly MethodInfo Setup = TypeOf("Runtime.OperationScheduler").GetMethods(AnyMember)
        .Single(static method => method.Name == nameof(Setup) && method.GetParameters().Length == 2);

    private static readonly MethodInfo CreateTrace = Member<MethodInfo>("Runtime.ExecutionTrace", "Create");
    private static readonly MethodInfo Initialize = OfScheduler<MethodInfo>("InitializeNextIteration");
    private static readonly PropertyInfo StrategyOf = OfScheduler<PropertyInfo>("Strategy");
    private static readonly PropertyInfo Generator = OfScheduler<PropertyInfo>("ValueGenerator");
    private static readonly PropertyInfo StepCount = OfScheduler<PropertyInfo>("StepCount");
    private static readonly PropertyInfo IsFair = OfScheduler<PropertyInfo>("IsIterationFair");
    private static readonly PropertyInfo Seed = Member<PropertyInfo>("RandomValueGenerator", "Seed");

    private static readonly FieldInfo[] Lengths =
    [
        Member<FieldInfo>("Testing.Interleaving.PrioritizationStrategy", "NumPriorityChangePoints"),
        Member<FieldInfo>("Testing.Interleaving.DelayBoundingStrategy", "NumDelayPoints"),
    ];

    private readonly object? _scheduler;
    private readonly object? _strategy;
    private readonly FieldInfo? _length;

    /// <summary>The operations of this execution, followed by spare ones.</summary>
    private readonly List<object> _operations;
    private readonly IList _candidates = (IList?)Activator.CreateInstance(OperationList) ?? Array.Empty<object>();
    private uint _iterations;
    private int _count;

    /// <summary>Creates a scheduler for one of Coyote's strategies.</summary>
    /// <param name="strategy">The strategy.</param>
    /// <param name="ended">A scheduler that is not used again, or null. Its operations are expensive to create.</param>
    public CoyoteScheduler(Strategy strategy, CoyoteScheduler? ended = null)
    {
        _operations = ended?._operations ?? [];
        _scheduler = Setup.Invoke(null, [Configure(strategy), CreateTrace.Invoke(null, null)]);
        _strategy = StrategyOf.GetValue(_scheduler);
        _length = Array.Find(Lengths, length => length.DeclaringType == _strategy?.GetType());
    }

    /// <summary>
    /// The number of points in this execution where a priority change or a delay was possible; 0 if the strategy uses
    /// neither.
    /// </summary>
    public int Length => _length?.GetValue(_strategy) as int? ?? 0;

    /// <summary>Starts an execution that has no operations yet.</summary>
    /// <param name="seed">The seed of Coyote's random numbers.</param>
    /// <param name="length">The <see cref="Length"/> over which to spread the priority changes or delays.</param>
    public void Begin(int seed, int length)
    {
        _count = 0;
        _length?.SetValue(_strategy, length);
        Seed.SetValue(Generator.GetValue(_scheduler), (uint)seed);
        Initialize.Invoke(_scheduler, [_iterations++, Log]);
    }

    /// <summary>Adds an operation, and returns its index.</summary>
    /// <remarks>Each has its own group. Within a group, PCT and delay bounding choose at random.</remarks>
    public int AddOperation()
    {
        if (_count == _operations.Count)
        {
            _operations.Add(Create("Runtime.ControlledOperation", (ulong)_count + 1, "task", null, Runtime));
        }

        Status.SetValue(_operations[_count], Enabled);
        return _count++;
    }

    /// <summary>Ends an operation. It must not be enabled again.</summary>
    public void Complete(int operation) => Status.SetValue(_operations[operation], Completed);

    /// <summary>Chooses the operation that runs next.</summary>
    /// <param name="enabled">The indexes of the enabled operations.</param>
    /// <param name="current">The index of the operation that ran last.</param>
    /// <param name="state">The hash of the execution's state, for Q-learning.</param>
    public int NextOperation(List<int> enabled, int current, int state)
    {
        _candidates.Clear();
        foreach (var index in enabled)
        {
            _candidates.Add(_operations[index]);
        }

        return GetNextOperation(_scheduler, _candidates, InState(current, state), isYielding: false, out var next)
            ? enabled[_candidates.IndexOf(next)]
            : throw new UnreachableException("Coyote chose no operation.");
    }

    /// <summary>Chooses a number in [0, <paramref name="bound"/>) for the current operation.</summary>
    public int NextInteger(int bound, int current, int state) =>
        GetNextInteger(_scheduler, InState(current, state), bound, out var next)
            ? next
            : throw new UnreachableException("Coyote chose no number.");

    /// <summary>Adds the statistics of this execution to a report.</summary>
    /// <param name="report">The report of the search.</param>
    /// <param name="concurrency">The most operations that were enabled at once.</param>
    public void AddTo(TestReport report, int concurrency) => SetSchedulingStatistics(
        report,
        isBugFound: false,
        bugReport: "",
        _count,
        concurrency,
        groups: _count,
        StepCount.GetValue(_scheduler) as int? ?? 0,
        isAtStepLimit: false,
        IsFair.GetValue(_scheduler) is true);

    private object InState(int operation, int state)
    {
        LastHashedProgramState(_operations[operation]) = state;
        return _operations[operation];
    }

    private static Configuration Configure(Strategy strategy)
    {
        var configuration = Configuration.Create().WithTraceAnalysisEnabled(false);
        return strategy switch
        {
            Strategy.CoyoteRandom => configuration.WithRandomStrategy(),
            Strategy.CoyotePct => configuration.WithPrioritizationStrategy(isFair: false, Bound),
            Strategy.CoyoteFairPct => configuration.WithPrioritizationStrategy(isFair: true, Bound)
                .WithMaxSchedulingSteps(UnfairDecisions, int.MaxValue),
            Strategy.CoyoteDelayBounding => configuration.WithDelayBoundingStrategy(isFair: false, Bound),
            Strategy.CoyoteQLearning => configuration.WithQLearningStrategy(),
            _ => throw new UnreachableException("The strategy is not one of Coyote's."),
        };
    }

    private static Type TypeOf(string name) => typeof(Operation).Assembly.GetType($"Microsoft.Coyote.{name}")
        ?? throw Missing(name);

    private static object Create(string type, params object?[] arguments) =>
        Activator.CreateInstance(TypeOf(type), AnyMember, binder: null, arguments, culture: null)
            ?? throw Missing(type);

    private static T OfScheduler<T>(string name)
        where T : MemberInfo => Member<T>("Runtime.OperationScheduler", name);

    private static T Member<T>(string type, string name)
        where T : MemberInfo => TypeOf(type).GetMember(name, AnyMember) is [T member] ? member : throw Missing(name);

    private static MissingMemberException Missing(string name) =>
        new($"This version of Coyote has no {name}. Use Coyote 1.7.11.");

    [UnsafeAccessor(UnsafeAccessorKind.Method)]
    private static extern bool GetNextOperation(
        [UnsafeAccessorType(SchedulerType)] object? scheduler,
        [UnsafeAccessorType($"System.Collections.Generic.IEnumerable`1[[{OperationType}]]")] object enabled,
        [UnsafeAccessorType(OperationType)] object current,
        bool isYielding,
        [UnsafeAccessorType("Microsoft.Coyote.Runtime.ControlledOperation&, Microsoft.Coyote")] out object next);

    [UnsafeAccessor(UnsafeAccessorKind.Method)]
    private static extern bool GetNextInteger(
        [UnsafeAccessorType(SchedulerType)] object? scheduler,
        [UnsafeAccessorType(OperationType)] object current,
        int bound,
        out int next);

    [UnsafeAccessor(UnsafeAccessorKind.Field)]
    private static extern ref int LastHashedProgramState([UnsafeAccessorType(OperationType)] object operation);

    [UnsafeAccessor(UnsafeAccessorKind.Method, Name = "Microsoft.Coyote.Testing.ITestReport.SetSchedulingStatistics")]
    private static extern void SetSchedulingStatistics(
        TestReport report,
        bool isBugFound,
        string bugReport,
        int operations,
        int concurrency,
        int groups,
        int steps,
        bool isAtStepLimit,
        bool isFair);
}
