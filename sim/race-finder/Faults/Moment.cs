using Vigil.Sim.Engine;

namespace Vigil.Sim.RaceFinder;

/// <summary>The time of a fault that occurs once: before which of many similar events.</summary>
internal sealed class Moment
{
    private int _left;

    private Moment(int left) => _left = left;

    /// <summary>The fault does not occur.</summary>
    public static Moment Never { get; } = new(0);

    /// <summary>Chooses a moment.</summary>
    /// <remarks>
    /// The number of events is not known in advance, so the first event, the next two, the next four and so on are
    /// equally likely.
    /// </remarks>
    /// <param name="choices">Makes the choices; 0 is never.</param>
    /// <param name="site">The site of the choice.</param>
    /// <param name="scales">The event is among the first 2 to the power of this.</param>
    public static Moment Draw(ChoiceStream choices, string site, int scales)
    {
        var scale = choices.Next(ChoiceKind.Fault, site, scales + 1);
        if (scale == 0)
        {
            return Never;
        }

        var first = 1 << (scale - 1);
        return new Moment(first + choices.Next(ChoiceKind.Fault, $"{site}.place", first));
    }

    /// <summary>Counts an event; true when the fault occurs before it.</summary>
    public bool IsNow() => _left > 0 && --_left == 0;
}
