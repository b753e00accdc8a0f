using Google.Protobuf;
using Vigil.Api.Peers;
using Vigil.Core;
using Vigil.Raft;

namespace Vigil.Replica;

/// <summary>
/// The decoded content of a log entry. An entry is decoded completely before it is appended, and again before it is
/// applied. Whether that succeeds depends only on its bytes, so all members decide alike.
/// </summary>
/// <remarks>
/// A build that adds a kind of entry must raise <see cref="Versions.Known"/>, or older builds would skip entries that
/// it applies.
/// </remarks>
/// <param name="Command">A store command; null for other entries.</param>
/// <param name="Proposal">Any other proposal, or the context of a membership change; null for a store command.</param>
/// <param name="Change">A membership change; null for other entries.</param>
internal readonly record struct EntryContent(StoreProposal? Command, Proposal? Proposal, ConfChange? Change)
{
    /// <summary>Decodes an entry that has data.</summary>
    /// <exception cref="InvalidDataException">The entry can't be applied; the message says why.</exception>
    public static EntryContent Read(Entry entry)
    {
        switch (entry.Kind)
        {
            case EntryKind.ConfChange:
                var change = ConfChange.Read(entry.Data);
                var context = Parse(change.Context);
                if (change.Node == 0 || (context.Member is { } member && member.ID != change.Node))
                {
                    throw new InvalidDataException(
                        $"The membership change for member {change.Node:x} has a missing or mismatched member ID.");
                }

                return new EntryContent(null, context, change);
            case EntryKind.Normal when StoreProposal.Is(entry.Data):
                var command = StoreProposal.Read(entry.Data);

                // The store treats id 0 as a bug of its caller: if a client gives no id, one is generated before the
                // command is proposed.
                return command.Command is not GrantLeaseCommand { Id: 0 }
                    ? new EntryContent(command, null, null)
                    : throw new InvalidDataException("A lease ID must not be 0.");
            case EntryKind.Normal:
                var proposal = Parse(entry.Data);
                var isKnown = proposal.CommandCase != Proposal.CommandOneofCase.None
                    && proposal.Auth is not { ChangeCase: AuthChange.ChangeOneofCase.None };
                return isKnown
                    ? new EntryContent(null, proposal, null)
                    : throw new InvalidDataException("This build does not support the entry's command.");
            default:
                throw new InvalidDataException($"{(int)entry.Kind} is not a known entry type.");
        }
    }

    /// <summary>
    /// Whether an entry changes users, roles or their permissions; false for logins and for entries that can't be
    /// decoded, which will be skipped.
    /// </summary>
    public static bool ChangesUsers(Entry entry) =>
        FindProposal(entry)?.Auth is { ChangeCase: not AuthChange.ChangeOneofCase.Login };

    /// <summary>The member whose attributes an entry publishes; null for other entries.</summary>
    public static ulong? FindPublisher(Entry entry) => FindProposal(entry)?.Member?.ID;

    /// <summary>The skip that an entry proposes; null for other entries.</summary>
    public static RevisionSkip? FindSkip(Entry entry) => FindProposal(entry)?.Skip;

    private static Proposal? FindProposal(Entry entry)
    {
        if (entry.Kind != EntryKind.Normal || entry.Data.IsEmpty || StoreProposal.Is(entry.Data))
        {
            return null;
        }

        try
        {
            return Parse(entry.Data);
        }
        catch (InvalidDataException)
        {
            // The entry will be skipped and reported when it is applied.
            return null;
        }
    }

    /// <summary>Decodes a membership change; null for other entries, and for those that will be skipped.</summary>
    public static (ConfChange Change, Api.Member Member)? ReadConfChange(Entry entry)
    {
        try
        {
            return entry.Kind == EntryKind.ConfChange && Read(entry) is { Change: { } change, Proposal: { } context }
                ? (change, context.Member ?? new Api.Member())
                : null;
        }
        catch (InvalidDataException)
        {
            return null;
        }
    }

    private static Proposal Parse(ReadOnlyMemory<byte> data)
    {
        try
        {
            return Proposal.Parser.ParseFrom(data.Span);
        }
        catch (InvalidProtocolBufferException e)
        {
            throw new InvalidDataException($"These {data.Length} bytes are not a proposal.", e);
        }
    }
}
