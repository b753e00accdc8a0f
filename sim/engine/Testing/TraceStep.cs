namespace Vigil.Sim.Engine;

/// <summary>A numbered line of a printed trace. The HTML report shows the same steps with the same numbers.</summary>
/// <param name="Text">The line as it is printed, without its number.</param>
/// <param name="IsMarked">Whether the failure refers to it.</param>
/// <param name="Who">Whose step it is.</param>
/// <param name="What">What happened.</param>
/// <param name="Event">
/// The first event that it describes: an index into the events of a test, or the <see cref="LogPlace.Order"/> of a
/// record of a history.
/// </param>
internal sealed record TraceStep(string Text, bool IsMarked, string Who, string What, int Event)
{
    /// <summary>The later events of a test that it describes too, such as a response.</summary>
    public IReadOnlyList<int> LaterEvents { get; init; } = [];

    /// <summary>Creates the step that prints an event.</summary>
    public static TraceStep Of(TraceLine line, bool isMarked, int index) =>
        new($"{line}", isMarked, line.Who, line.What, index);
}

/// <summary>A fact that the HTML report shows beside the steps, such as the state of a process.</summary>
/// <param name="Order">The <see cref="LogPlace.Order"/> of the first event at which the fact holds.</param>
/// <param name="Fact">The fact.</param>
internal sealed record StepFact(int Order, object Fact);
