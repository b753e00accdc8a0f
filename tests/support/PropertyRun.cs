using System.Reflection;
using System.Runtime.Loader;
using Vigil.Sim.Engine;
using Vigil.Sim.FsCheck;
using Vigil.Sim.Harness;
using Vigil.Sim.Suites;
using Vigil.Sim.Sweeps;
using Vigil.Tests.Summary;
using Xunit.Sdk;

using PropertyResult = (string Output, string? Failure, object[] FailingInput);

namespace Vigil.Tests.Support;

/// <summary>Adds this repository's seeded bugs, variables and totals to a <see cref="SeededRun"/>.</summary>
internal sealed class PropertyRun(SeededRun seeded, Type testClass)
{
    private static readonly AsyncLocal<PropertyRun?> Running = new();

    private static readonly Lazy<BugsLoadContext> WithBugs = new(static () => new(BugsFolder.Get(Clone.OfThisProgram)));

    /// <summary>The executions that the tests of each class have run in this process.</summary>
    private static readonly HashSet<(Type Class, ulong Hash)> Interleavings = [];

    private CheckedWork _work = new();
    private bool _isBeyondQuota;

    /// <summary>The run of the property that is being checked.</summary>
    public static PropertyRun Current =>
        Running.Value ?? throw new InvalidOperationException("This is only for a test with [SeededProperty].");

    /// <summary>The full name of the test.</summary>
    public string Name => seeded.Name;

    /// <inheritdoc cref="SeededRun.Seed"/>
    public ulong Seed => seeded.Seed;

    /// <inheritdoc cref="SeededRun.DescribeFailure"/>
    public Func<string>? DescribeFailure
    {
        get => seeded.DescribeFailure;
        set => seeded.DescribeFailure = value;
    }

    /// <summary>The deliberate bug that is switched on; empty for none.</summary>
    public required string Bug { get; init; }

    /// <summary>
    /// The check that a test expects to fail: no other counts, and the failure is not saved. Null in an ordinary run.
    /// </summary>
    public required string? ExpectedCheck { get; init; }

    /// <summary>The first case that failed; null while none has.</summary>
    public (string Check, int Size, string Message)? FirstFailure { get; private set; }

    /// <summary>Whether the watchdog has abandoned an execution. Each takes as long, so shrinking ends.</summary>
    public bool HasRunaway { get; set; }

    /// <summary>Whether smaller cases are still tried.</summary>
    public bool Shrinks => !HasRunaway && !_isBeyondQuota;

    /// <inheritdoc cref="SeededRun.PrintedSeed"/>
    public FailureSeed PrintedSeed => seeded.PrintedSeed;

    /// <summary>Runs a method that has a <see cref="SeededPropertyAttribute"/>.</summary>
    /// <param name="property">The method.</param>
    /// <param name="arguments">The arguments for the constructor of its class.</param>
    /// <param name="bug">The deliberate bug to switch on; empty for none.</param>
    /// <param name="expectedCheck">See <see cref="ExpectedCheck"/>.</param>
    /// <param name="log">Receives the inputs; required only for a verbose property.</param>
    /// <param name="stepTime">The real time that a step may take; null for the default.</param>
    /// <returns>Its output, its failure or null, and the shrunk input. A tuple can cross load contexts.</returns>
    public static async Task<PropertyResult> RunAsync(
        MethodInfo property,
        object[] arguments,
        string bug,
        string? expectedCheck = null,
        TestOutputHelper? log = null,
        TimeSpan? stepTime = null)
    {
        var type = property.ReflectedType ?? throw new ArgumentException("It is in no class.", nameof(property));
        if (bug.Length > 0 && MutantSwitch.Find() is not { Names.Count: > 0 }
            && AssemblyLoadContext.GetLoadContext(type.Assembly) == AssemblyLoadContext.Default)
        {
            return await (Task<PropertyResult>)Reloaded(typeof(PropertyRun), nameof(RunAsync))
                .Invoke(null, [Reloaded(type, property.Name), arguments, bug, expectedCheck, log, stepTime])!;
        }

        var settings = TestSettings.OfProcess();
        var seed = Budget.MovedSeed is { } moved ? $"{moved}" : settings.Seed;
        var seeded = new SeededRun(property, settings with { Seed = seed })
        {
            SeedVariable = TestVariables.Seed,
            Variables = Budget.VariablesFor(bug),
            FormatSeed = number => $"{Budget.SeedOf($"{type.FullName}.{property.Name}", number, bug)}",
            Limits = stepTime is { } time ? new(time) : null,
        };
        var run = new PropertyRun(seeded, type) { Bug = bug, ExpectedCheck = expectedCheck };
        Running.Value = run;
        using var switchedOn = DeliberateBugs.Activate(bug, SuiteCatalog.Server).SwitchOn();
        var (output, failure) = await seeded.RunAsync(arguments, log ?? new TestOutputHelper());

        // FsCheck counts an exception in a smaller case as the failure.
        if (run.FirstFailure is var (check, _, message) && failure?.Contains(check, StringComparison.Ordinal) != true)
        {
            failure = FailureSections.Section("BROKEN", message) + failure;
        }

        if (run._isBeyondQuota && failure?.Contains(ShrinkQuota.Note, StringComparison.Ordinal) == false)
        {
            failure += ShrinkQuota.Note;
        }

        output += failure is null && run._work.Cases > 0 ? $"{run._work}\n" : "";
        return (output, failure, seeded.FailingInput);
    }

    /// <summary>Counts a case that was simulated.</summary>
    /// <param name="hashes">The hash of each of its executions.</param>
    /// <param name="isOfCoyote">Whether Coyote scheduled them.</param>
    public void CountCase(IReadOnlyList<ulong> hashes, bool isOfCoyote)
    {
        lock (Interleavings)
        {
            var distinct = hashes.Count(hash => Interleavings.Add((testClass, hash)));
            _work += new CheckedWork(Cases: 1, hashes.Count, distinct, isOfCoyote ? hashes.Count : 0);
        }
    }

    /// <summary>Notes a case that has failed. The first one is printed at once, unless the test expects it.</summary>
    /// <param name="check">The name of the check.</param>
    /// <param name="size">The size of the case.</param>
    /// <param name="message">The violation, which has the name of the check and a colon.</param>
    public void NoteFailure(string check, int size, string message)
    {
        if (FirstFailure is null && ExpectedCheck is null)
        {
            seeded.Announce(message);
            _isBeyondQuota = !ShrinkQuota.Take();
        }

        FirstFailure ??= (check, size, message);
    }

    /// <summary>Runs a case that is not part of a suite under the watchdog.</summary>
    /// <remarks>A replay runs only the shrunk case.</remarks>
    /// <param name="check">The name of the check.</param>
    /// <param name="size">The size of the case.</param>
    /// <param name="run">Runs the case, and returns its violation or null.</param>
    /// <returns>The violation; null if the case passes. A runaway doesn't replace an earlier failure.</returns>
    public string? Guard(string check, int size, Func<string?> run) => seeded.RunCase(() =>
    {
        string? failure = null;
        _work += new CheckedWork(Cases: 1, Executions: 1);
        try
        {
            Watchdog.Guard(() => failure = Shrinks ? run() : null);
        }
        catch (RunawayException runaway)
        {
            HasRunaway = true;
            failure = FirstFailure is null ? $"{check}: {runaway.Message}" : null;
        }

        if (failure is not null)
        {
            NoteFailure(check, size, failure);
        }

        return failure;
    });

    private static MethodInfo Reloaded(Type type, string method) =>
        WithBugs.Value.LoadFromAssemblyName(type.Assembly.GetName()).GetType(type.FullName ?? "")?.GetMethod(method)
            ?? throw new MissingMethodException(type.FullName, method);
}
