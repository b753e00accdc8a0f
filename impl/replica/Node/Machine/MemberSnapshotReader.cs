using Vigil.Core;
using Vigil.Raft;
using Vigil.Storage;

namespace Vigil.Replica;

/// <summary>Reads a <see cref="MemberSnapshot"/> from a file or from another member, in parts.</summary>
/// <param name="length">The length of the complete snapshot in bytes.</param>
/// <param name="import">Takes the keys and values, if the snapshot has them.</param>
/// <param name="isOwn">Whether it is from this member's disk, so that it may name files there instead.</param>
internal sealed class MemberSnapshotReader(long length, SnapshotImport import, bool isOwn) : ISnapshotStateReader
{
    private const int LengthBytes = MemberHeadWriter.LengthBytes;

    /// <summary>The number of bytes of the head and its length that were received.</summary>
    private long _position;

    /// <summary>The length of the head, as far as its bytes were received.</summary>
    private long _headLength;

    /// <summary>Null until the length of the head is complete.</summary>
    private MemberHeadReader? _head;

    /// <summary>Null until the head is complete, and for ever if it has no valid length.</summary>
    private SnapshotReader? _store;

    /// <summary>For <see cref="StorageOptions.StateReader"/>.</summary>
    public static ISnapshotStateReader Create(long length) =>
        new MemberSnapshotReader(length, new SnapshotImport(StoreScale.Default), isOwn: true);

    /// <inheritdoc/>
    public void Add(ReadOnlySpan<byte> part)
    {
        for (; _position < LengthBytes && !part.IsEmpty; part = part[1..])
        {
            _headLength |= (long)part[0] << (int)(8 * _position++);
        }

        // An impossible length is beyond the end.
        var headEnd = LengthBytes + _headLength;
        if (_store is null && _position >= LengthBytes && headEnd <= Math.Min(length, Array.MaxLength))
        {
            var taken = (int)Math.Min(part.Length, headEnd - _position);
            _head ??= new MemberHeadReader(_headLength);
            _head.Add(part[..taken]);
            part = part[taken..];
            _position += taken;
            _store = _position == headEnd ? new SnapshotReader(length - headEnd, import.Add) : null;
        }

        _store?.Add(part);
    }

    /// <inheritdoc/>
    public ISnapshotState End()
    {
        if (_head is null || _store is null)
        {
            throw new InvalidDataException(
                $"The member's snapshot of {length} bytes is damaged: its header is incomplete.");
        }

        var (head, kept, leases, times) = _head.End();
        return new MemberSnapshot(
            head, isOwn && kept is not null ? ManifestFormat.Read(kept, leases) : import.End(_store.End()), times);
    }
}
