using System.Runtime.InteropServices;
using System.Security.Cryptography;
using Vigil.Sim.Engine;

namespace Vigil.Sim.RaceFinder;

/// <summary>Random data for the code under test, and the random yield points at locks and fields.</summary>
/// <param name="choices">Makes the choices.</param>
/// <param name="hasUniqueGuids">True to make GUIDs differ from those of every other execution.</param>
internal sealed class Chance(ChoiceStream choices, bool hasUniqueGuids)
{
    /// <summary>The site of the choice whether to yield before a lock.</summary>
    public const string LockSite = "lock";

    /// <summary>The site of the choice whether to yield before a field is used.</summary>
    public const string FieldSite = "field";

    /// <summary>The site of the choice whether to yield before a call of something that is thread-safe.</summary>
    public const string CallSite = "call";

    /// <summary>Whether a site is one of these three. The last value of such a choice lets other threads run.</summary>
    public static bool IsStop(string site) => site is LockSite or FieldSite or CallSite;

    /// <summary>One in this many locks and field uses lets other threads run.</summary>
    private const int UsesPerSwitch = 4;

    private const int GuidSize = 16;

    /// <summary>Changes with each execution that has unique GUIDs.</summary>
    private readonly byte[]? _salt = hasUniqueGuids ? RandomNumberGenerator.GetBytes(3) : null;

    /// <summary>All random bytes of an execution follow from one choice.</summary>
    private ulong _state = (ulong)choices.Next(ChoiceKind.Entropy, "random.seed", int.MaxValue);

    /// <summary>Whether other threads may run before this one enters a free lock or uses a field.</summary>
    /// <param name="site">One of the three sites.</param>
    public bool Switches(string site) => choices.Next(ChoiceKind.Step, site, UsesPerSwitch) == UsesPerSwitch - 1;

    /// <summary>Returns a seed for the random values of a generated scenario.</summary>
    public ulong NextSeed() => _state = StepId.Mix(_state, 1);

    /// <summary>Fills a buffer with random bytes.</summary>
    public void Fill(nint buffer, int length)
    {
        var seedOfCall = ScenarioCall.Current?.NextSeed(length);
        var state = seedOfCall ?? _state;
        for (var i = 0; i < length; i++)
        {
            state = StepId.Mix(state, 1);
            Marshal.WriteByte(buffer, i, unchecked((byte)(state >> 32)));
        }

        _state = seedOfCall is null ? state : _state;

        // The same change in both of the last quarters of a GUID keeps its hash code, and its place in any order.
        for (var i = 0; length == GuidSize && i < _salt?.Length; i++)
        {
            foreach (var place in (ReadOnlySpan<int>)[9 + i, 13 + i])
            {
                Marshal.WriteByte(buffer, place, (byte)(Marshal.ReadByte(buffer, place) ^ _salt[i]));
            }
        }
    }
}
