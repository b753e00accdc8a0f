using System.Runtime.InteropServices;
using Vigil.Sim.Engine.Choices;
using Vigil.Sim.Engine.Scheduling;

namespace Vigil.Sim.Control;

/// <summary>Random data for the code under test, and the random yield points at locks and fields.</summary>
internal sealed class Chance(ChoiceStream choices)
{
    /// <summary>The site of the choice whether to yield before a lock.</summary>
    public const string LockSite = "lock";

    /// <summary>The site of the choice whether to yield before a field is used.</summary>
    public const string FieldSite = "field";

    /// <summary>Whether a site is one of these two. The last value of such a choice lets other threads run.</summary>
    public static bool IsStop(string site) => site is LockSite or FieldSite;

    /// <summary>One in this many locks and field uses lets other threads run.</summary>
    private const int UsesPerSwitch = 4;

    /// <summary>All random bytes of an execution follow from one choice.</summary>
    private ulong _state = (ulong)choices.Next(ChoiceKind.Entropy, "random.seed", int.MaxValue);

    /// <summary>Whether other threads may run before this one enters a free lock or uses a field.</summary>
    /// <param name="site">One of the two sites.</param>
    public bool Switches(string site) => choices.Next(ChoiceKind.Step, site, UsesPerSwitch) == UsesPerSwitch - 1;

    /// <summary>Fills a buffer with random bytes.</summary>
    public void Fill(nint buffer, int length)
    {
        for (var i = 0; i < length; i++)
        {
            _state = StepId.Mix(_state, 1);
            Marshal.WriteByte(buffer, i, unchecked((byte)(_state >> 32)));
        }
    }
}
