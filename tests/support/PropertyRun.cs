using System.Reflection;
using System.Runtime.Loader;
using FsCheck.Xunit;
using Vigil.Sim.Harness.Instrumentation;
using Vigil.Sim.Harness.Mutation;
using Xunit.Abstractions;
using Xunit.Sdk;

namespace Vigil.Tests.Support;

/// <summary>One run of a property by FsCheck, and what its cases have counted together.</summary>
internal sealed class PropertyRun : IMessageBus
{
    private static readonly AsyncLocal<PropertyRun?> Running = new();

    private static readonly Lazy<BugsLoadContext> WithBugs = new(static () =>
        new(Path.Combine(Path.GetDirectoryName(TestAssembly.PathOf("Vigil.Sim.Mutation")) ?? "", "bugs")));

    private readonly SortedDictionary<string, Share> _classes = new(StringComparer.Ordinal);
    private ITestResultMessage? _result;

    /// <summary>The run of the property that is being checked.</summary>
    public static PropertyRun Current =>
        Running.Value ?? throw new InvalidOperationException("This is only for a test with [SeededProperty].");

    /// <summary>The full name of the test.</summary>
    public required string Name { get; init; }

    /// <summary>The deliberate bug that is switched on; empty for none.</summary>
    public required string Bug { get; init; }

    /// <summary>
    /// The check that a test expects to fail: no other counts, and the failure is not saved. Null in an ordinary run.
    /// </summary>
    public required string? ExpectedCheck { get; init; }

    /// <summary>The check and the size of the first case that failed; null while none has.</summary>
    public (string Check, int Size)? FirstFailure { get; set; }

    /// <summary>The command that repeats this run, in any shell and folder.</summary>
    public string Command => Budget.CommandFor(Name, Bug);

    /// <summary>The hash of each execution of the simulation so far.</summary>
    public HashSet<ulong> Interleavings { get; } = [];

    /// <summary>The number of operations that Coyote has controlled so far.</summary>
    public long Operations { get; set; }

    /// <summary>Runs a method that has a <see cref="SeededPropertyAttribute"/>.</summary>
    /// <param name="property">The method.</param>
    /// <param name="arguments">The arguments for the constructor of its class.</param>
    /// <param name="bug">The deliberate bug to switch on; empty for none.</param>
    /// <param name="expectedCheck">See <see cref="ExpectedCheck"/>.</param>
    /// <returns>Its output, and its failure; null if it held.</returns>
    public static async Task<(string Output, string? Failure)> RunAsync(
        MethodInfo property, object[] arguments, string bug, string? expectedCheck = null)
    {
        var type = property.ReflectedType ?? throw new ArgumentException("It is in no class.", nameof(property));
        if (bug.Length > 0 && MutantSwitch.Find() is not { Names.Count: > 0 }
            && AssemblyLoadContext.GetLoadContext(type.Assembly) == AssemblyLoadContext.Default)
        {
            return await Reloaded(typeof(PropertyRun), nameof(RunAsync))
                .CreateDelegate<Func<MethodInfo, object[], string, string?, Task<(string, string?)>>>()
                .Invoke(Reloaded(type, property.Name), arguments, bug, expectedCheck);
        }

        var name = $"{type.FullName}.{property.Name}";
        using var run = new PropertyRun { Name = name, Bug = bug, ExpectedCheck = expectedCheck };
        Running.Value = run;
        using var switchedOn = new ActiveMutant(bug).SwitchOn();
        using var stop = new CancellationTokenSource();
        var collection = new TestCollection(new Xunit.Sdk.TestAssembly(Reflector.Wrap(type.Assembly)), null, name);
        var method = new TestMethod(new TestClass(collection, Reflector.Wrap(type)), Reflector.Wrap(property));
        var sink = new NullMessageSink();
        using var test = new PropertyTestCase(
            sink, TestMethodDisplay.Method, TestMethodDisplayOptions.None, method, testMethodArguments: null);
        await test.RunAsync(sink, run, [.. arguments], new ExceptionAggregator(), stop);

        var failure = run._result is ITestFailed failed ? Describe(failed) : run.FindRareClasses();
        return (
            run._result?.Output + run.DescribeTotals(),
            failure is null ? null : $"{failure.TrimEnd()}\n\nTo repeat it from its seed:\n{run.Command}");
    }

    /// <summary>Counts a case for a class that a share of all cases must be in.</summary>
    public void Count(string name, bool isIn, int atLeastPercent)
    {
        var before = _classes.GetValueOrDefault(name);
        _classes[name] = new Share(before.In + (isIn ? 1 : 0), before.All + 1, atLeastPercent);
    }

    /// <inheritdoc/>
    bool IMessageBus.QueueMessage(IMessageSinkMessage message)
    {
        _result = message as ITestResultMessage ?? _result;
        return true;
    }

    /// <inheritdoc/>
    void IDisposable.Dispose() => Running.Value = null;

    private static MethodInfo Reloaded(Type type, string method) =>
        WithBugs.Value.LoadFromAssemblyName(type.Assembly.GetName()).GetType(type.FullName ?? "")?.GetMethod(method)
            ?? throw new MissingMethodException(type.FullName, method);

    /// <summary>FsCheck's report, and the exception of the last case if it threw one.</summary>
    /// <remarks>FsCheck shows "no arguments" as a null, and a result of false as an exception.</remarks>
    private static string Describe(ITestFailed failed) =>
        failed.Messages[0].Replace(":\n<null>\n", ":\n", StringComparison.Ordinal) + string.Concat(
            from i in Enumerable.Range(0, failed.Messages.Length)
            where failed.ExceptionTypes[i] != typeof(PropertyFailedException).FullName
                && failed.Messages[i] != "Expected true, got false."
            select $"\n{failed.ExceptionTypes[i]}: {failed.Messages[i]}\n{failed.StackTraces[i]}");

    private string? FindRareClasses() => _classes
        .Where(static one => one.Value.Percent < one.Value.AtLeastPercent)
        .Select(static one => $"The property held, but its generator rarely gets to what it is about: {one.Key} in "
            + $"{one.Value.Percent} % of the cases, and at least {one.Value.AtLeastPercent} % are required.")
        .FirstOrDefault();

    private string DescribeTotals() => FirstFailure is not null || Interleavings.Count == 0 ? ""
        : $"{Interleavings.Count:n0} different interleavings"
            + (Operations > 0 ? $", in which Coyote controlled {Operations:n0} operations.\n" : ".\n");

    private readonly record struct Share(int In, int All, int AtLeastPercent)
    {
        public int Percent => 100 * In / All;
    }
}
