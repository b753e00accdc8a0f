using Vigil.Sim.Engine;

namespace Vigil.Sim.Suites;

/// <summary>A system under test with its input generator and its laws. <see cref="SuiteCatalog"/> lists all.</summary>
/// <remarks>Searching, saving, shrinking, replaying and explaining need nothing else of a suite.</remarks>
/// <param name="Name">Its name in commands and files.</param>
internal abstract record Suite(string Name)
{
    /// <summary>Its weight in the coverage-guided search.</summary>
    public required int GuidedShare { get; init; }

    /// <summary>The number of executions that reach most of the code that the suite can reach.</summary>
    public required int Executions { get; init; }

    /// <summary>The relative cost of an execution, from 1 to 4. Measured time would differ between runs.</summary>
    public required int Cost { get; init; }

    /// <summary>The names of the laws that it can report.</summary>
    public abstract IReadOnlyList<string> Laws { get; }

    /// <summary>The names of the variants of its input generator, without the default.</summary>
    public abstract IReadOnlyList<string> Scopes { get; }

    /// <summary>The scope that reaches the most code.</summary>
    public virtual string WidestScope => "";

    /// <summary>Whether Coyote can schedule its executions.</summary>
    public virtual bool SupportsCoyote => true;

    /// <summary>The number of executions after which shrinking rarely finds a shorter trace.</summary>
    public abstract int ShrinkExecutions { get; }

    /// <summary>Whether a schedule file can name a scope.</summary>
    public virtual bool HasScope(string name) => Scopes.Contains(name);

    /// <summary>Explains why the suite can't run with these cluster sizes; null if it can.</summary>
    public virtual string? RejectMembers(IReadOnlyList<int> members) =>
        members.Count == 0 ? null : $"the suite {Name} chooses its own cluster sizes.";

    /// <summary>Runs one execution. Call <see cref="Setup.Run"/> instead, which switches the seeded bug on.</summary>
    public abstract SuiteRun Run(Setup setup, IChooser chooser, RunOptions options);

    /// <inheritdoc/>
    public sealed override string ToString() => Name;

    /// <summary>Runs an execution, and repeats it if it passes and the options ask for that.</summary>
    protected static SuiteRun Run(Func<ChoiceStream, StepTrace?, SuiteRun> run, IChooser chooser, RunOptions options) =>
        options.ChecksDeterminism
            ? DeterminismCheck.Run(run, chooser, options.Seed ?? 0, static first => first.Failure is not null)
            : run(new ChoiceStream(chooser), null);
}

/// <summary>What to do besides running an execution. No option changes the execution.</summary>
/// <param name="KeepsTrace">Whether to record the trace.</param>
/// <param name="ChecksDeterminism">Whether to run the execution twice and compare the runs.</param>
/// <param name="Seed">The seed for error messages; null if no seed determines the execution.</param>
internal readonly record struct RunOptions(bool KeepsTrace = false, bool ChecksDeterminism = false, ulong? Seed = null)
{
    /// <inheritdoc cref="MessageLog.OnPlace"/>
    public Action<int>? OnPlace { get; init; }
}
