using System.Reflection;
using Vigil.Sim.Engine;

namespace Vigil.Sim.RaceFinder;

/// <summary>One run of a call in a generated scenario, including the work that the call starts.</summary>
/// <param name="seed">The seed of the call's random values. It is the same in each run of the scenario.</param>
internal sealed class ScenarioCall(ulong seed)
{
    /// <summary>After this many accesses, while nothing else could run, a call counts as an endless loop.</summary>
    private const int MaxLonelyAccesses = 2_000_000;

    /// <summary>The number of bytes with which <see cref="Random"/> seeds itself.</summary>
    private const int RandomSeedBytes = 32;

    private static readonly AsyncLocal<ScenarioCall?> Ambient = new();

    /// <summary>The generator behind <see cref="Random.Shared"/> on the current thread.</summary>
    private static readonly FieldInfo SharedGenerator =
        ThreadPoolInternals.RequireField(Random.Shared.GetType(), "t_random");

    /// <summary>Draws are counted by size, so a one-time draw of the runtime doesn't shift the call's GUIDs.</summary>
    private Dictionary<int, ulong>? _draws;
    private long _lonelyAccesses;

    /// <summary>The call to which the running code belongs; null for none.</summary>
    public static ScenarioCall? Current => Ambient.Value;

    /// <summary>Whether the call creates the instance. Its GUIDs stay unique, since they can name resources.</summary>
    public bool IsFactory { get; init; }

    /// <summary>The location of the call's endless loop; null if it has none.</summary>
    public string? Loop { get; private set; }

    /// <summary>Whether the run has ended, so that nothing can end the call's loop anymore.</summary>
    public bool IsAbandoned { get; set; }

    /// <summary>Makes a call current, until the calling asynchronous method returns.</summary>
    public static void Enter(ScenarioCall? call)
    {
        Ambient.Value = call;
        SharedGenerator.SetValue(null, null);
    }

    /// <summary>Returns the seed of the next random bytes; null if they must differ between runs.</summary>
    public ulong? NextSeed(int length)
    {
        if (IsFactory && length != RandomSeedBytes)
        {
            return null;
        }

        _draws ??= [];
        var draw = _draws[length] = _draws.GetValueOrDefault(length) + 1;
        return StepId.Mix(StepId.Mix(seed, (ulong)length), draw);
    }

    /// <summary>Counts the accesses of a long loop, and returns whether the loop counts as endless.</summary>
    /// <param name="accesses">The number of accesses since the last count.</param>
    /// <param name="isAlone">Whether no timer is set, and all other threads wait or spin.</param>
    /// <param name="location">The location of the last access.</param>
    public bool CountLoop(int accesses, bool isAlone, string location)
    {
        _lonelyAccesses = isAlone && !IsFactory ? _lonelyAccesses + accesses : 0;
        var isEndless = _lonelyAccesses >= MaxLonelyAccesses || (isAlone && Loop is not null);
        Loop ??= isEndless ? location : null;
        return isEndless;
    }
}
