using Google.Protobuf;
using Vigil.Api;
using Vigil.Sim.Engine;
using Vigil.Sim.Testing;

namespace Vigil.Sim.Harness;

/// <summary>A layer in front of all servers of a network, which makes them as weak as etcd.</summary>
/// <remarks>
/// Clients see the layer, and the checks of a server see what is behind it. Calls between members bypass it.
/// </remarks>
internal sealed class WeakEtcd
{
    /// <summary>The most periods with errors in an execution, so that retries succeed eventually.</summary>
    private const int MaxErrorPeriods = 6;

    /// <summary>The time for which a member works after a period with errors, so that retries can succeed.</summary>
    private static readonly TimeSpan Recovery = TimeSpan.FromSeconds(2);

    private static readonly Weakness[] Kinds =
        [.. Enum.GetValues<Weakness>().Where(static kind => int.IsPow2((int)kind))];

    private static readonly int[] CallsPerError = [4, 2, 16];
    private static readonly int[] ErrorPeriodsMs = [0, 100, 1000];
    private static readonly int[] FragmentSizes = [1536 * 1024, 100, 1];

    private readonly SimWorld _world;
    private readonly Dictionary<string, (Weakness Error, TimeSpan Until)> _periods = new(StringComparer.Ordinal);
    private readonly int _callsPerError;
    private int _errorPeriods;

    /// <summary>Adds a layer that has all the given behaviors.</summary>
    public WeakEtcd(SimWorld world, SimNetwork network, Weakness weaknesses)
    {
        (_world, Weaknesses) = (world, weaknesses);
        _callsPerError = Has(Weakness.Errors) ? Choose("error-density", CallsPerError) : 0;
        FragmentBytes = Has(Weakness.LargeBatches) ? Choose("fragment", FragmentSizes) : 0;
        if (weaknesses != Weakness.None)
        {
            network.Intercept = (member, call) =>
                call.Method.StartsWith(SimCluster.PeerMethods, StringComparison.Ordinal)
                    ? null
                    : new WeakCall(this, member, call.ClientName);
        }
    }

    /// <summary>The behaviors of this execution.</summary>
    public Weakness Weaknesses { get; }

    /// <summary>The size above which a watch response is sent in fragments, if the watch allows that.</summary>
    public int FragmentBytes { get; }

    /// <summary>Whether a client's calls can get <see cref="Weakness.Errors"/> now; null if no client's can.</summary>
    public Func<string, bool>? FailsCallsOf { get; set; }

    /// <summary>The version that members report without a storage version; null for that of the behaviors.</summary>
    public string? OldVersion { get; init; }

    /// <summary>The cluster ID in responses without an epoch; null for the members' own.</summary>
    public ulong? ClusterId { get; init; }

    /// <summary>Whether a client may not read the status; null if all may.</summary>
    public Func<string, bool>? DeniesStatusTo { get; init; }

    /// <summary>The number of requests for the status that have arrived.</summary>
    public int StatusRequests { get; set; }

    /// <summary>The keys that etcd would have visited: each read counts its whole range, whatever its limit.</summary>
    public long VisitedKeys { get; set; }

    /// <summary>Adds a layer with most of the allowed behaviors. One execution in four has none.</summary>
    /// <param name="world">Chooses the behaviors. Shrinking removes them.</param>
    /// <param name="allowed">The behaviors to choose from.</param>
    /// <param name="network">The network of the servers; null for that of the world.</param>
    public static WeakEtcd Start(SimWorld world, Weakness allowed = Weakness.All, SimNetwork? network = null)
    {
        var chosen = allowed != Weakness.None && world.Fault("etcd.weak", 4) > 0
            ? Kinds.Where(kind => allowed.HasFlag(kind) && world.Fault($"etcd.weak.{kind}", 4) > 0)
            : [];
        return new(world, network ?? world.Network, chosen.Aggregate(Weakness.None, static (all, kind) => all | kind));
    }

    /// <summary>Adds a layer with the watches of one version. Reads and writes stay those of the model.</summary>
    /// <param name="world">The world of the execution.</param>
    /// <param name="version">The version.</param>
    /// <param name="isUnprivileged">Whether a client logs in as another user than root.</param>
    public static WeakEtcd Imitate(SimWorld world, EtcdVersion version, Func<string, bool> isUnprivileged)
    {
        var watches = version == EtcdVersion.Etcd34
            ? (Weakness.Watches & ~Weakness.DroppedProgress) | Weakness.EarlyProgress
            : Weakness.Watches;
        return new(world, world.Network, watches | Weakness.NoHistory | Weakness.OvertakenProgress)
        {
            // etcd derives the ID from its flags, so a restore with the same flags keeps it.
            ClusterId = 0xE7CD,
            OldVersion = version == EtcdVersion.Etcd35 ? "3.5.22" : null,
            DeniesStatusTo = version == EtcdVersion.Etcd36 ? isUnprivileged : null,
        };
    }

    /// <summary>Whether this execution has any of some behaviors.</summary>
    public bool Has(Weakness weaknesses) => (Weaknesses & weaknesses) != 0;

    /// <summary>Removes the fields that only Vigil sends, if this execution has that behavior.</summary>
    public void RemoveHistory(IMessage response)
    {
        if (!Has(Weakness.NoHistory | Weakness.EarlyProgress))
        {
            return;
        }

        if (response.Descriptor.FindFieldByName("header")?.Accessor.GetValue(response) is ResponseHeader header)
        {
            (header.Epoch, header.ClusterId) = (0, ClusterId ?? header.ClusterId);
        }

        (response as RangeResponse)?.ClearContainsSeen();
        (response as RangeResponse)?.OldestRevision = 0;
        foreach (var result in (response as TxnResponse)?.Responses ?? [])
        {
            var write = result.ResponsePut ?? (IMessage?)result.ResponseDeleteRange;
            RemoveHistory(write ?? result.ResponseRange ?? (IMessage)result.ResponseTxn);
        }
    }

    /// <summary>Chooses the error of a request, which is usually none. An error can last for a period.</summary>
    /// <param name="member">The member that has received the request.</param>
    /// <param name="client">The client that has sent it.</param>
    /// <param name="possible">The errors that this kind of request can get.</param>
    public Weakness ChooseError(string member, string client, Weakness possible)
    {
        if (!Has(possible) || FailsCallsOf?.Invoke(client) != true)
        {
            return Weakness.None;
        }

        var now = _world.Scheduler.Now;
        if (_periods.TryGetValue(member, out var period) && now < period.Until + Recovery)
        {
            return now < period.Until ? period.Error & possible : Weakness.None;
        }

        if (_errorPeriods == MaxErrorPeriods || _world.Fault("etcd.weak.error", _callsPerError) != 1)
        {
            return Weakness.None;
        }

        _errorPeriods++;
        var error = Choose("error-kind", Array.FindAll(Kinds, kind => Has(kind & possible)));
        _periods[member] = (error, now + TimeSpan.FromMilliseconds(Choose("error-time", ErrorPeriodsMs)));
        return error;
    }

    private T Choose<T>(string site, T[] options) => options[_world.Fault($"etcd.weak.{site}", options.Length)];
}
