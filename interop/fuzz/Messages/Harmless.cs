using Google.Protobuf;
using Google.Protobuf.Reflection;
using Vigil.Api;
using Vigil.Api.Peers;

namespace Vigil.Interop.Fuzz.Messages;

/// <summary>
/// Removes from requests what legitimately stops members, so that any member that stops reveals a bug: adding a
/// member that never starts, removing one, alarms, and messages in the name of a member that Raft would believe.
/// </summary>
internal static class Harmless
{
    /// <summary>One more than the highest possible term, so that no member ever reaches it.</summary>
    private const long ImpossibleTerm = (1L << 62) + 1;

    private static readonly MessageDescriptor[] Sharp =
    [
        MemberAddRequest.Descriptor, MemberRemoveRequest.Descriptor, MemberUpdateRequest.Descriptor,
        AlarmRequest.Descriptor, RaftBatch.Descriptor, SnapshotChunk.Descriptor,
    ];

    /// <summary>Whether requests of this type may need to be repaired.</summary>
    public static bool IsSharp(MessageDescriptor type) => Sharp.Contains(type);

    /// <summary>Returns the bytes unchanged if they are invalid or harmless; otherwise, repaired ones.</summary>
    public static byte[] Repair(MessageDescriptor type, byte[] bytes, Names names)
    {
        if (!IsSharp(type))
        {
            return bytes;
        }

        try
        {
            var message = type.Parser.ParseFrom(bytes);
            return Blunt(message, names) ? message.ToByteArray() : bytes;
        }
        catch (InvalidProtocolBufferException)
        {
            return bytes;
        }
    }

    /// <returns>Whether anything was changed.</returns>
    private static bool Blunt(IMessage message, Names names)
    {
        switch (message)
        {
            case MemberAddRequest { PeerURLs.Count: > 0 } add:
                for (var i = 0; i < add.PeerURLs.Count; i++)
                {
                    add.PeerURLs[i] = $"no url {i}";
                }

                return true;
            case MemberRemoveRequest remove when names.Members.Contains(remove.ID):
                remove.ID ^= 1;
                return true;
            case MemberUpdateRequest update when names.Members.Contains(update.ID):
                update.ID ^= 1;
                return true;
            case AlarmRequest { Action: AlarmRequest.Types.AlarmAction.Activate } alarm:
                alarm.Action = AlarmRequest.Types.AlarmAction.Get;
                return true;
            case RaftBatch batch:
                return batch.Messages.Aggregate(false, (any, one) => Blunt(one, names) || any);
            case SnapshotChunk { Message: not null } chunk:
                return Blunt(chunk.Message, names);
            default:
                return false;
        }
    }

    private static bool Blunt(RaftMessage message, Names names)
    {
        if (!names.Members.Contains(message.From))
        {
            return false;
        }

        message.Term = message.Term < 0 ? message.Term : ImpossibleTerm;
        return true;
    }
}
