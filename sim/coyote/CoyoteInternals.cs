using System.Collections;
using System.Reflection;
using Microsoft.Coyote;
using Microsoft.Coyote.Runtime;
using Microsoft.Coyote.SystematicTesting;

namespace Vigil.Sim.Coyote;

/// <summary>The settings and operations for which Coyote 1.7.11 has no public member.</summary>
internal static class CoyoteInternals
{
    private const BindingFlags AnyMember =
        BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Instance | BindingFlags.Static;

    private static readonly FieldInfo ImplicitHashing =
        Field(nameof(Configuration), "IsImplicitProgramStateHashingEnabled");

    private static readonly FieldInfo Runtime = Field("Runtime.CoyoteRuntime", "ThreadLocalRuntime");
    private static readonly FieldInfo Operations = Field("Runtime.CoyoteRuntime", "OperationMap");
    private static readonly MethodInfo Detach = Member<MethodInfo>(Runtime.FieldType, "CleanCurrentExecutionContext");
    private static readonly FieldInfo SyncEvent = Field("Runtime.ControlledOperation", "SyncEvent");
    private static readonly FieldInfo Trace = Field("Runtime.OperationScheduler", "Trace");
    private static readonly MethodInfo Clear = Member<MethodInfo>(Trace.FieldType, "Clear");
    private static readonly FieldInfo TestMethod = Member<FieldInfo>(typeof(TestingEngine), "TestMethodInfo");
    private static readonly MethodInfo RunNext = Member<MethodInfo>(typeof(TestingEngine), "RunNextIteration");
    private static readonly PropertyInfo Scheduler = Member<PropertyInfo>(typeof(TestingEngine), "Scheduler");
    private static readonly PropertyInfo Strategy = Member<PropertyInfo>(Scheduler.PropertyType, "Strategy");
    private static readonly PropertyInfo Generator = Member<PropertyInfo>(Scheduler.PropertyType, "ValueGenerator");
    private static readonly PropertyInfo Seed = Member<PropertyInfo>(Generator.PropertyType, "Seed");

    private static readonly FieldInfo[] Lengths =
    [
        Field("Testing.Interleaving.PrioritizationStrategy", "NumPriorityChangePoints"),
        Field("Testing.Interleaving.DelayBoundingStrategy", "NumDelayPoints"),
    ];

    /// <summary>Runs one iteration with a seed, and waits for its end.</summary>
    /// <remarks><see cref="TestingEngine.Run"/> would block a thread of the pool in addition to the caller.</remarks>
    public static void RunIteration(TestingEngine engine, uint iteration, uint seed)
    {
        Seed.SetValue(Generator.GetValue(Scheduler.GetValue(engine)), seed);
        object?[] arguments = [TestMethod.GetValue(engine), iteration];
        RunNext.Invoke(engine, BindingFlags.DoNotWrapExceptions, binder: null, arguments, culture: null);
    }

    /// <summary>Returns the <see cref="CoyoteIteration.Length"/> of the last iteration.</summary>
    public static int GetLength(TestingEngine engine)
    {
        var strategy = StrategyOf(engine);
        return LengthField(strategy)?.GetValue(strategy) is int length ? length : 0;
    }

    /// <summary>Makes the strategy plan its next iteration as if the last one had the given length.</summary>
    public static void SetLength(TestingEngine engine, int length)
    {
        var strategy = StrategyOf(engine);
        LengthField(strategy)?.SetValue(strategy, length);
    }

    /// <summary>Discards the decisions of the current iteration, which Coyote would format and keep as text.</summary>
    public static void ClearTrace(TestingEngine engine) =>
        Clear.Invoke(Trace.GetValue(Scheduler.GetValue(engine)), parameters: null);

    /// <summary>Turns off Coyote's own state for Q-learning.</summary>
    /// <remarks>It includes hash codes of strings, so a seed would not repeat its search in another process.</remarks>
    public static void DisableImplicitStateHashing(Configuration configuration) =>
        ImplicitHashing.SetValue(configuration, false);

    /// <summary>Makes the calling operation, or one that has not started, sleep at once when it is paused.</summary>
    /// <remarks>
    /// By default it spins and yields first, and each yield on a busy machine gives a whole time slice away. The event
    /// can be replaced here, since only the operation that runs sets the events of others.
    /// </remarks>
    public static void WaitWithoutSpinning(ulong operation)
    {
        var operations = (IDictionary?)Operations.GetValue(Runtime.GetValue(null));
        SyncEvent.SetValue(operations?[operation], new ManualResetEventSlim(false, spinCount: 0));
    }

    /// <summary>Makes the calling thread forget its operation and its iteration, so that it can be reused.</summary>
    public static void DetachThread() => Detach.Invoke(null, parameters: null);

    private static object? StrategyOf(TestingEngine engine) => Strategy.GetValue(Scheduler.GetValue(engine));

    private static FieldInfo? LengthField(object? strategy) =>
        Array.Find(Lengths, length => length.DeclaringType == strategy?.GetType());

    private static FieldInfo Field(string type, string name) =>
        Member<FieldInfo>(typeof(Operation).Assembly.GetType($"Microsoft.Coyote.{type}"), name);

    private static T Member<T>(Type? type, string name)
        where T : MemberInfo =>
        type?.GetMember(name, AnyMember) is [T member]
            ? member
            : throw new MissingMemberException($"This version of Coyote has no member {name}. Use Coyote 1.7.11.");
}
