using System.Buffers;
using System.Buffers.Binary;
using Google.Protobuf;
using Vigil.Api.Peers;
using Vigil.Core;
using Vigil.Raft;
using Vigil.Storage;

namespace Vigil.Server.Node.Machine;

/// <summary>Reads a <see cref="MemberSnapshot"/> from a file or from another member, in parts.</summary>
/// <param name="length">The length of the complete snapshot in bytes.</param>
/// <param name="import">Takes the keys and values, if the snapshot has them.</param>
/// <param name="isOwn">Whether it is from this member's disk, so that it may name files there instead.</param>
internal sealed class MemberSnapshotReader(long length, SnapshotImport import, bool isOwn) : ISnapshotStateReader
{
    private const int LengthBytes = 4;

    /// <summary>The head and its length. It grows with what is received, not by what is announced.</summary>
    private readonly ArrayBufferWriter<byte> _head = new();

    /// <summary>The end of the head; that of its length as long as that is unknown.</summary>
    private long _headEnd = LengthBytes;

    /// <summary>Null until the head is complete, and for ever if it has no valid length.</summary>
    private SnapshotReader? _store;

    /// <summary>For <see cref="StorageOptions.StateReader"/>.</summary>
    public static ISnapshotStateReader Create(long length) =>
        new MemberSnapshotReader(length, new SnapshotImport(StoreScale.Default), isOwn: true);

    /// <inheritdoc/>
    public void Add(ReadOnlySpan<byte> part)
    {
        while (_store is null && _headEnd <= Math.Min(length, Array.MaxLength) && !part.IsEmpty)
        {
            var taken = (int)Math.Min(part.Length, _headEnd - _head.WrittenCount);
            _head.Write(part[..taken]);
            part = part[taken..];
            if (_headEnd == LengthBytes && _head.WrittenCount == LengthBytes)
            {
                // An impossible length is beyond the end.
                _headEnd += BinaryPrimitives.ReadUInt32LittleEndian(_head.WrittenSpan);
            }

            if (_head.WrittenCount == _headEnd)
            {
                _store = new SnapshotReader(length - _headEnd, import.Add);
            }
        }

        _store?.Add(part);
    }

    /// <inheritdoc/>
    public ISnapshotState End()
    {
        if (_store is null)
        {
            throw new InvalidDataException(
                $"The member's snapshot of {length} bytes is damaged: its header is incomplete.");
        }

        try
        {
            var head = MemberState.Parser.ParseFrom(_head.WrittenSpan[LengthBytes..]);
            var kept = head.Store;
            head.Store = null;
            return new MemberSnapshot(
                head, isOwn && kept is not null ? ManifestFormat.Read(kept) : import.End(_store.End()));
        }
        catch (InvalidProtocolBufferException e)
        {
            throw new InvalidDataException("The member's snapshot is damaged: its header can't be read.", e);
        }
    }
}
