using System.Security.Cryptography;
using Microsoft.Win32.SafeHandles;
using Vigil.Api.Peers;
using Vigil.Core;
using Vigil.Raft;
using Vigil.Replica;
using Vigil.Seams;
using Vigil.Seams.Hosting;
using Vigil.Server.Hosting.Migration;
using Vigil.Server.Mapping;
using Vigil.Storage;

namespace Vigil.Server.Hosting;

/// <summary>
/// The content of a file written by <c>snapshot save</c> of Vigil or etcd: one member's keys, history, leases and
/// users, without the cluster's members.
/// </summary>
internal sealed class Backup
{
    /// <summary>The size of a snapshot is a multiple of this, unless a SHA-256 checksum follows it.</summary>
    private const int Alignment = 512;

    /// <summary>The size of the chunks in which the checksum is computed.</summary>
    private const int PartBytes = 1024 * 1024;

    private const string EndedEarly = "unexpected end of file: check whether another process is writing to the file";

    private Backup(StoreSnapshot snapshot) => Snapshot = snapshot;

    /// <summary>The store's snapshot. That of a file of Vigil is read from the file when it is enumerated.</summary>
    public StoreSnapshot Snapshot { get; }

    /// <summary>The users and roles; null for none.</summary>
    public AuthSnapshot? Auth { get; private init; }

    /// <summary>The file's size; for etcd's snapshots without the checksum, like etcd's own tools report it.</summary>
    public required long Bytes { get; init; }

    /// <summary>
    /// A hash of the keys and their history, like that of <c>endpoint hashkv</c>; for etcd's snapshots, the hash that
    /// etcd's own tools print.
    /// </summary>
    public required uint Hash { get; init; }

    /// <summary>The last revision whose changes are retained, which etcd's tools call the revision.</summary>
    public required long Revision { get; init; }

    /// <summary>The number of key versions; for etcd's snapshots, the number that etcd's own tools print.</summary>
    public required long TotalKeys { get; init; }

    /// <summary>The version of etcd that wrote the file, if known; empty for Vigil's snapshots.</summary>
    public string Version { get; private init; } = "";

    /// <summary>The voting members of the source cluster; empty if the file does not list them.</summary>
    public IReadOnlyList<Founder> Members { get; private init; } = [];

    /// <summary>Alarms that were active in etcd's cluster. They are not restored.</summary>
    public IReadOnlyList<string> Alarms { get; private init; } = [];

    /// <summary>Reads a snapshot file.</summary>
    /// <param name="path">The path of the file.</param>
    /// <param name="check">Whether the checksum at the end is required or verified.</param>
    /// <param name="cancellationToken">Cancels the read.</param>
    /// <param name="log">
    /// If the file is the database of an etcd member, the directory with that member's log; null for a snapshot.
    /// </param>
    /// <param name="onRead">
    /// Called with the number of bytes read since the last call; in total at most twice the file's size. Null for no
    /// callback.
    /// </param>
    /// <exception cref="InvalidDataException">
    /// The file is not a snapshot, is damaged, or lacks entries that are in the log.
    /// </exception>
    /// <exception cref="IOException">The file can't be read, or another process is writing to it.</exception>
    public static async Task<Backup> ReadAsync(
        string path,
        SumCheck check,
        CancellationToken cancellationToken,
        string? log = null,
        Action<double>? onRead = null)
    {
        using var file = File.OpenHandle(path, options: FileOptions.Asynchronous);
        FileLock.Take(file, path, isShared: true);
        var length = RandomAccess.GetLength(file);
        var hasSum = length % Alignment == SHA256.HashSizeInBytes;
        if (!hasSum && check == SumCheck.Required)
        {
            throw new InvalidDataException(
                "snapshot missing hash but --skip-hash-check=false: the file was truncated, or it is a member's own"
                + " database; for that, use vigil migrate");
        }

        length -= hasSum ? SHA256.HashSizeInBytes : 0;
        if (hasSum && check != SumCheck.None)
        {
            await CheckSumAsync(file, length, onRead, cancellationToken);
        }

        if (BoltFile.Open(file, onRead) is { } bolt)
        {
            var database = EtcdDatabase.Read(bolt, cancellationToken);
            if (log is not null && EtcdLog.FindSnapshot(log, path, database) is { } snapshot)
            {
                return await ReadAsync(snapshot, check, cancellationToken, log, onRead);
            }

            return Read(bolt, database, log);
        }

        var first = new byte[Alignment];
        await RandomAccess.ReadAsync(file, first, 0, cancellationToken);
        return SnapshotFormat.Begins(first)
            ? Read((at, bytes) => ReadParts(path, at, bytes, cancellationToken), length, RandomAccess.GetLength(file))
            : throw new InvalidDataException(
                "it is not an etcd or Vigil snapshot: specify the file that snapshot save wrote; to import"
                + " etcd's data directory use vigil migrate");
    }

    /// <summary>
    /// Computes the result of <c>HashKV</c> for a member with the file's content; for an etcd snapshot, that of an
    /// etcd member.
    /// </summary>
    /// <param name="path">The path of the file.</param>
    /// <param name="revision">The last revision to include; 0 for the latest.</param>
    /// <param name="cancellationToken">Cancels the read.</param>
    /// <exception cref="Grpc.Core.RpcException">The revision was compacted, or does not exist yet.</exception>
    /// <exception cref="InvalidDataException">The file is not a snapshot, or is damaged.</exception>
    /// <exception cref="IOException">The file can't be read, or another process is writing to it.</exception>
    public static async Task<HashResult> HashAsync(string path, long revision, CancellationToken cancellationToken)
    {
        var store = (await ReadAsync(path, SumCheck.IfPresent, cancellationToken)).Snapshot;
        var last = revision > 0 ? revision : store.Revision;
        Keyspace.CheckRevision(revision, store.Revision, store.CompactRevision, store.Metadata.Timeline).ThrowIfAny();
        var hash = new HashResult(store.Revision, StoreHash.Of(store, last), store.CompactRevision, last);
        using var file = File.OpenHandle(path);
        return BoltFile.Open(file) is { } bolt
            ? hash with { Hash = EtcdHash.Of(bolt, store, hash.HashRevision) }
            : hash;
    }

    /// <summary>The id of the cluster that <see cref="RestoreAsync"/> creates.</summary>
    public ulong ClusterIdOf(InitialCluster cluster, long bump) =>
        MemberIds.OfRestored(cluster.ClusterId, Snapshot.Revision + bump);

    /// <summary>Creates the initial data directory of a member of a new cluster; each member needs its own.</summary>
    /// <param name="disk">An empty directory, or one with an unfinished copy.</param>
    /// <param name="cluster">The new cluster.</param>
    /// <param name="member">The member that the directory is for.</param>
    /// <param name="bump">
    /// The number of revisions to advance the store by, which also compacts all history before; 0 to leave it
    /// unchanged.
    /// </param>
    /// <param name="mayHaveLostWrites">
    /// Whether the source may have had later writes. The new cluster then skips their revisions, also after a bump.
    /// </param>
    /// <exception cref="InvalidDataException">The file's content is inconsistent.</exception>
    /// <exception cref="StorageException">The directory is not empty.</exception>
    public async Task RestoreAsync(
        IDisk disk, InitialCluster cluster, Api.Member member, long bump, bool mayHaveLostWrites)
    {
        var store = bump > 0 ? Snapshot.Bump(bump) : Snapshot;
        var identity = new StorageIdentity(ClusterIdOf(cluster, bump), member.ID);
        await LogOpener.CopyAsync(disk, identity, BeginAsync, new StorageOptions());

        async ValueTask<(HardState, Snapshot?)> BeginAsync(ValueFiles files)
        {
            var import = new SnapshotImport(StoreScale.Default);
            foreach (var change in store.Stream)
            {
                import.Add(change);
                if (import.Full.TryDequeue(out var full))
                {
                    await files.FlushAsync(full);
                }
            }

            var manifest = import.End(store.Metadata);
            await files.FlushAsync(manifest.Unflushed);

            // No member is created that could not start.
            _ = new WatchableStore().Build(manifest);
            return cluster.Founding(manifest, Auth, isRestored: mayHaveLostWrites);
        }
    }

    private static Backup Read(BoltFile bolt, EtcdDatabase database, string? log)
    {
        if (log is not null)
        {
            EtcdLog.Check(log, database);
        }

        return new Backup(database.Store)
        {
            Auth = database.Auth,
            Bytes = bolt.Bytes,
            Hash = database.Hash,
            Revision = database.Revision,
            TotalKeys = database.TotalKeys,
            Version = database.Version,
            Members = database.Members,
            Alarms = database.Alarms,
        };
    }

    /// <summary>Reads a snapshot of Vigil. The first two parameters are those of <see cref="BackupFormat"/>.</summary>
    internal static Backup Read(Func<long, long, IEnumerable<ReadOnlyMemory<byte>>> read, long length, long fileLength)
    {
        var (snapshot, auth) = BackupFormat.Read(read, length);
        return new Backup(snapshot)
        {
            Auth = auth,
            Bytes = fileLength,
            Hash = StoreHash.Of(snapshot),
            Revision = snapshot.Revision,
            TotalKeys = SnapshotFormat.Measure(snapshot).Count,
        };
    }

    private static IEnumerable<ReadOnlyMemory<byte>> ReadParts(
        string path, long offset, long bytes, CancellationToken cancellationToken)
    {
        using var file = File.OpenHandle(path);
        var part = new byte[Math.Min(bytes, PartBytes)];
        for (var end = offset + bytes; offset < end;)
        {
            cancellationToken.ThrowIfCancellationRequested();
            var count = RandomAccess.Read(file, part.AsSpan(0, (int)Math.Min(part.Length, end - offset)), offset);
            offset += count > 0 ? count : throw new InvalidDataException(EndedEarly);
            yield return part.AsMemory(0, count);
        }
    }

    private static async Task CheckSumAsync(
        SafeFileHandle file, long length, Action<double>? onRead, CancellationToken cancellationToken)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        var part = new byte[PartBytes];
        for (var at = 0L; at < length;)
        {
            var room = part.AsMemory(0, (int)Math.Min(part.Length, length - at));
            var count = await RandomAccess.ReadAsync(file, room, at, cancellationToken);
            if (count == 0)
            {
                throw new InvalidDataException(EndedEarly);
            }

            onRead?.Invoke(count);
            hash.AppendData(part, 0, count);
            at += count;
        }

        var (expected, got) = (new byte[SHA256.HashSizeInBytes], hash.GetHashAndReset());
        await RandomAccess.ReadAsync(file, expected, length, cancellationToken);
        if (!expected.AsSpan().SequenceEqual(got))
        {
            throw new InvalidDataException(
                $"expected sha256 {Convert.ToHexStringLower(expected)}, got {Convert.ToHexStringLower(got)}: the file"
                + " was changed after it was saved; copy it again from its source, or take another snapshot"
                + " (--skip-hash-check accepts it as it is)");
        }
    }
}
