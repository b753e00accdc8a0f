using System.Buffers.Binary;
using Vigil.Api;
using Vigil.Core;
using Vigil.Replica;
using Vigil.Sim.Engine;
using Vigil.Storage;

namespace Vigil.Sim.Harness;

/// <summary>Checks that a member has no compacted value on its disk after it confirms a defragmentation.</summary>
/// <param name="member">The member.</param>
/// <param name="disk">Its disk.</param>
/// <param name="puts">The puts that any member has confirmed; this check adds to them.</param>
/// <param name="fail">Called for each violation.</param>
internal sealed class DefragmentCheck(
    LocalMember member, DiskImage disk, List<(PutRequest Put, long Revision)> puts, Action<Law, string> fail)
{
    /// <summary>The compacted revision at the start of the last confirmed defragmentation.</summary>
    private long _removed;

    /// <summary>Called before a unary call is served; the result is called with its response or refusal.</summary>
    public Action<object>? OnCalled(object request)
    {
        var (compacted, applied) = request is DefragmentRequest
            ? (member.Store.CompactRevision, member.Cluster.Status.Applied)
            : default;
        return answer =>
        {
            if (request is PutRequest { Value.IsEmpty: false } put && answer is PutResponse response)
            {
                puts.Add((put, response.Header.Revision));
            }
            else if (answer is DefragmentResponse)
            {
                _removed = Math.Max(_removed, compacted);
                CheckValues();
                CheckLog(applied);
            }
        };
    }

    /// <summary>Checks that no file contains a value that a confirmed defragmentation had to remove.</summary>
    public void CheckValues()
    {
        // A put is not needed once another one of its key is compacted too.
        var dead = puts.Where(one => puts.Exists(
            later => later.Put.Key == one.Put.Key && later.Revision > one.Revision && later.Revision <= _removed));
        foreach (var (put, revision) in dead)
        {
            byte[] stored = [.. put.Value.Span, .. new byte[ValueSegment.SumBytes]];
            BinaryPrimitives.WriteUInt32LittleEndian(
                stored.AsSpan(put.Value.Length), ValueSegment.SumOf(new Revision(revision, 0), put.Value.Span));
            if (disk.Names.FirstOrDefault(name => FileNames.ReadValues(name) is not null
                    && disk.Read(name).AsSpan().IndexOf(stored) >= 0) is { } file)
            {
                fail(Law.MemoryFreed, $"{disk.Name} was defragmented, but {file} has the value of put {revision}.");
            }
        }
    }

    private void CheckLog(long applied)
    {
        var first = disk.Names.First(static name => FileNames.ReadSegment(name) is not null);
        if (SegmentHeader.Read(disk.Read(first), out _) is { FirstIndex: var index } && index <= applied)
        {
            fail(
                Law.MemoryFreed,
                $"{disk.Name} was defragmented at entry {applied}, but still has WAL entries from {index} on.");
        }
    }
}
