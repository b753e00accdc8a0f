using System.Diagnostics;

namespace Vigil.Sim.RaceFinder;

/// <summary>Two uses of the same object that two threads were about to do at once, one of them a write.</summary>
/// <param name="One">The use before which a thread was paused.</param>
/// <param name="Other">The use that another thread reached meanwhile.</param>
internal sealed record DataRace(SharedUse One, SharedUse Other)
{
    /// <summary>True when both uses are in the test's own projects.</summary>
    public bool IsOwn => One.IsOwn && Other.IsOwn;

    /// <summary>
    /// True when the race can corrupt a collection, or what is read from it. A package may read one on purpose while it
    /// is written, and check the result later. Packages also share a <see cref="Random"/> on purpose.
    /// </summary>
    public bool Corrupts => One.IsOfContents && Other.IsOfContents && !(One.IsOfSlot && Other.IsOfSlot)
        && (IsOwn || (One.Kind == Other.Kind && One.What != typeof(Random).FullName));

    /// <summary>The field and the two methods, by which the race can be listed as harmless.</summary>
    public IEnumerable<string> Names => [One.Name, One.Where.Split(" (")[0], Other.Where.Split(" (")[0]];

    /// <summary>Names both places in a fixed order, so that they are one race whichever thread comes first.</summary>
    public override string ToString()
    {
        var order = string.CompareOrdinal($"{One}", $"{Other}");
        var (first, second) = order < 0 ? (One, Other) : (Other, One);
        return order == 0
            ? $"{first}, by two threads at once"
            : $"{first}, while it is {second.Verb} in {second.Location}";
    }
}

/// <summary>Ends an execution in which a data race was seen.</summary>
/// <param name="race">The race.</param>
internal sealed class DataRaceException(DataRace race) : Exception($"{race}")
{
    private readonly StackTrace _stack = new(fNeedFileInfo: true);

    /// <summary>The stack of the thread that came second.</summary>
    public override string StackTrace => _stack.ToString();
}
