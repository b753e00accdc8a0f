using System.Collections;
using Google.Protobuf;
using Google.Protobuf.Reflection;
using Vigil.Api;

namespace Vigil.Interop.Heap;

/// <summary>Draws calls from the descriptors of a server's services, with every field of their requests.</summary>
internal sealed class WireDraws(HeapCase test, RequestDraws requests)
{
    /// <summary>The calls that would take the member or its keys away from the case.</summary>
    /// <remarks><see cref="RequestDraws"/> draws the writes, because the case has to wait for them.</remarks>
    private static readonly string[] Excluded =
    [
        "MemberAdd", "MemberRemove", "MemberUpdate", "AuthEnable", "Alarm", "Put", "DeleteRange", "Txn", "LeaseRevoke",
    ];

    private static readonly ServiceDescriptor[] Services =
    [
        KV.Descriptor, Watch.Descriptor, Lease.Descriptor, Maintenance.Descriptor, Auth.Descriptor, Cluster.Descriptor,
        Api.Lock.Descriptor, Election.Descriptor,
    ];

    public MethodDescriptor Method() =>
        test.OneOf([.. test.OneOf(Services).Methods.Where(static method => !Excluded.Contains(method.Name))]);

    /// <summary>Draws a message. Only a message that selects a range gets keys of the case.</summary>
    public IMessage Message(MessageDescriptor type)
    {
        var message = type.Parser.ParseFrom([]);
        var range = type.FindFieldByName("range_end") is null ? $"name/{test.Between(1, 3)}" : requests.Range();

        // The first field of a choice, such as the creation of a watch, is set last and therefore most often.
        foreach (var field in type.Fields.InDeclarationOrder().Reverse())
        {
            var value = field.FieldType switch
            {
                FieldType.Bool => test.Chance(field.Name == "keys" ? 75 : 30),
                FieldType.Int64 => requests.Number(field.Name),
                FieldType.UInt64 => (ulong)test.Between(1, 10),
                FieldType.String => $"{test.Between(1, 10)}",
                FieldType.Bytes => ByteString.CopyFrom((field.Name == "range_end" ? range.End : range.Key).Span),
                FieldType.Enum => Enum.ToObject(field.EnumType.ClrType, test.OneOf([.. field.EnumType.Values]).Number),
                _ => Message(field.MessageType),
            };
            if (field.IsRepeated && test.Chance(20))
            {
                ((IList)field.Accessor.GetValue(message)).Add(value);
            }
            else if (!field.IsRepeated && test.Chance(90))
            {
                field.Accessor.SetValue(message, value);
            }
        }

        return message;
    }
}
