using Grpc.Core;
using Vigil.Replica;
using Vigil.Seams;
using Vigil.Storage;

namespace Vigil.Embedded;

/// <summary>Opens the WAL of a single-member cluster, which is what <c>vigil serve --data-dir</c> creates.</summary>
internal static class StandaloneLog
{
    /// <summary>The defaults of <c>vigil serve</c>. Nothing listens at the URL.</summary>
    public static readonly Founding Founding = new("etcd-cluster", [new("default", ["http://127.0.0.1:2380"])]);

    /// <summary>The identity of a new store.</summary>
    public static StorageIdentity Identity => new(Founding.ClusterId, Founding.IdOf(Founding.Founders[0]));

    /// <summary>Opens the WAL, or creates it on an empty disk.</summary>
    /// <exception cref="StorageException">The disk is in use, damaged, or belongs to a larger cluster.</exception>
    public static async Task<MemberLog> OpenAsync(IDisk disk, StoreEnvironment environment)
    {
        var options = environment.Storage with
        {
            StateReader = MemberSnapshotReader.Create,
            CoveredBytesMax = 0,
        };
        var (storage, recovered) = await LogOpener.IdentityAsync(disk) is { } identity
            ? await LogOpener.OpenAsync(disk, identity, options)
            : await CreateAsync(disk, options);
        if (!IsAlone(recovered, storage.Identity))
        {
            storage.Dispose();
            throw NotAlone(disk);
        }

        // The memory budget limits the writes in progress.
        var node = environment.Node with
        {
            IsStandalone = true,
            MaxProposals = int.MaxValue,
            KeepEntries = 0,
            MinSnapshotBytes = environment.StepBytes,
        };
        return new MemberLog(storage, recovered, new NoPeers(), node);
    }

    /// <summary>Whether the directory's owner is the only member of its cluster.</summary>
    public static bool IsAlone(Recovered recovered, StorageIdentity identity) =>
        new LoggedMembers(recovered).Current.Keys.SequenceEqual([identity.MemberId]);

    /// <summary>Creates the exception for the directory of a larger cluster.</summary>
    public static StorageException NotAlone(IDisk disk) => new(
        $"{disk.Name} belongs to a cluster with other members, so it can't be opened as an embedded store."
        + " Connect to the cluster with Vigil.Client, or restore a backup with `vigil snapshot restore`.",
        StorageError.Incompatible);

    private static async Task<(LogStore, Recovered)> CreateAsync(IDisk disk, StorageOptions options)
    {
        var (hardState, snapshot) = Founding.Begin();
        var storage = await LogOpener.CreateAsync(disk, Identity, hardState, snapshot, options);
        return (storage, new Recovered(hardState, snapshot, [], CutBytes: 0));
    }

    private sealed class NoPeers : IPeerConnector
    {
        public CallInvoker Connect(Api.Member member) => throw Invariant.Unreachable("A standalone node has no peers.");
    }
}
