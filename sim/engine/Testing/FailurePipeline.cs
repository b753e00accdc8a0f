namespace Vigil.Sim.Engine;

/// <summary>A failure on its way from the detection to the report.</summary>
/// <typeparam name="T">The type that implements this interface.</typeparam>
internal interface IFailure<out T>
{
    /// <summary>Returns the same failure, whose report ends with another section.</summary>
    T WithNote(string section);
}

/// <summary>Runs the steps that follow the detection of a failure: saving, shrinking, tracing and explaining.</summary>
/// <remarks>
/// No step can replace the failure. If a step throws, the failure stays as it was, and its report names the error.
/// <see cref="Shrinker{T}"/> keeps only executions that fail the same check.
/// </remarks>
internal static class FailurePipeline
{
    /// <summary>Runs a step that returns an improved failure.</summary>
    /// <param name="failure">The failure so far.</param>
    /// <param name="name">What the step does, such as "Shrinking".</param>
    /// <param name="step">The step.</param>
    /// <exception cref="OperationCanceledException">The user has stopped the step.</exception>
    public static T Then<T>(this T failure, string name, Func<T, T> step)
        where T : IFailure<T> => Try(name, () => step(failure), failure.WithNote);

    /// <summary>Runs a step that returns a part of a report. If the step throws, returns a note instead.</summary>
    /// <inheritdoc cref="Then" path="/exception"/>
    public static string Describe(string name, Func<string> step) => Try(name, step, static note => note);

    /// <summary>The section of a report about a step that failed.</summary>
    public static string Note(string name, string error) =>
        FailureSections.Section("error", $"{name} failed, so this report is incomplete.\n{error}");

    private static T Try<T>(string name, Func<T> step, Func<string, T> withNote)
    {
        try
        {
            return step();
        }
        catch (Exception error)
            when (error is not OperationCanceledException { CancellationToken.IsCancellationRequested: true })
        {
            return withNote(Note(name, $"{error}"));
        }
    }
}
