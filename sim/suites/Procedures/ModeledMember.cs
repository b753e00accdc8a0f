using Vigil.Sim.Harness;

namespace Vigil.Sim.Suites;

/// <summary>What an operator knows about a member.</summary>
internal sealed class ModeledMember(ulong id, string name, IReadOnlyList<string> peerUrls)
{
    public ulong Id => id;

    public string Name => name;

    public IReadOnlyList<string> PeerUrls { get; set; } = peerUrls;

    public bool IsLearner { get; set; }

    /// <summary>Its machine; null until it is started for the first time.</summary>
    public MemberHost? Host { get; set; }

    /// <summary>The virtual time since which it is down or cut off; null while it is not.</summary>
    public TimeSpan? AbsentSince { get; set; }

    /// <summary>The virtual time at which it was started, or returned.</summary>
    public TimeSpan PresentSince { get; set; }

    /// <summary>Whether it runs, and can reach the others.</summary>
    public bool IsPresent => Host is not null && AbsentSince is null;

    /// <summary>The last term in which it was elected; 0 for none.</summary>
    public long LedTerm { get; set; }

    /// <summary>The newest version of the log that its build supports.</summary>
    public int Version { get; set; } = Replica.Versions.Known;

    /// <inheritdoc/>
    public override string ToString() =>
        $"{id:x} {(Host is null ? "" : name)} at {string.Join(',', PeerUrls)}{(IsLearner ? ", a learner" : "")}";
}
