using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace Vigil.Sim.ModelChecker;

/// <summary>A state of a client, its members and the calls between them. It is hashed as plain memory.</summary>
[StructLayout(LayoutKind.Sequential, Pack = 1)]
internal struct ClientState
{
    /// <summary>The number of calls that can be open at the same time.</summary>
    public const int MaxCalls = 6;

    /// <summary>The state of the client's component.</summary>
    public int Client;

    /// <summary>The state of the member's component, for each <see cref="MemberRole"/>.</summary>
    public InlineArray2<int> Members;

    /// <summary>The requests in flight on each call, as queues of the <see cref="MessageTable"/>.</summary>
    public InlineArray6<ushort> Requests;

    /// <summary>The responses in flight on each call.</summary>
    public InlineArray6<ushort> Responses;

    /// <summary>What each consumer is owed.</summary>
    public InlineArray2<ConsumerState> Consumers;

    /// <summary>How often each bounded <see cref="ClientActionKind"/> was taken.</summary>
    public InlineArray14<byte> Taken;

    /// <summary>The last state of the member in each run that a reset has ended.</summary>
    public InlineArray2<int> EndedRuns;

    /// <summary>The revision that each reset has kept.</summary>
    public InlineArray2<byte> Kept;

    /// <summary>Whether the resets before a run have lost a revision that a consumer has passed.</summary>
    public readonly bool IsLostIn(int run, ConsumerState consumer)
    {
        ReadOnlySpan<byte> kept = Kept;
        return consumer.Next > 1 && kept[consumer.Run..run].ContainsAnyInRange((byte)0, (byte)(consumer.Next - 2));
    }

    /// <summary>Returns how often a bounded action was taken.</summary>
    public readonly int Count(ClientActionKind kind) => Taken[(int)kind];
}

/// <summary>What the oracle knows about a consumer.</summary>
[StructLayout(LayoutKind.Sequential, Pack = 1)]
internal struct ConsumerState
{
    /// <summary>Whether the watch has started, and has not ended.</summary>
    public bool IsWatching;

    /// <summary>The first revision that was not delivered; 0 until a watch from now is created.</summary>
    public byte Next;

    /// <summary>The first revision that was not processed, from which the watch resumes after a crash.</summary>
    public byte Saved;

    /// <summary>The run of the member to which <see cref="Next"/> refers. Each reset begins a run.</summary>
    public byte Run;

    /// <summary>The run to which <see cref="Saved"/> refers.</summary>
    public byte SavedRun;

    /// <summary>Whether a progress request still needs a response.</summary>
    public bool IsOwedProgress;
}
