namespace Vigil.Core;

/// <summary>
/// Deserializes commands; see <see cref="CommandFormat"/>. Validates everything, since its input may be corrupt.
/// </summary>
/// <param name="bytes">The command.</param>
/// <param name="array">The array that contains the bytes, to be referenced by the result; null to copy from it.</param>
/// <param name="offset">The position of the bytes in the array.</param>
internal ref struct CommandReader(ReadOnlySpan<byte> bytes, byte[]? array, int offset)
{
    /// <summary>More than any request can nest, and little enough for the stack.</summary>
    public const int MaxDepth = 200;

    private readonly int _length = bytes.Length;
    private ReadOnlySpan<byte> _rest = bytes;

    /// <exception cref="InvalidDataException">The bytes are not a valid command.</exception>
    public StoreCommand Read()
    {
        StoreCommand command = Byte() switch
        {
            CommandFormat.Compact => new CompactCommand(Number()),
            CommandFormat.Grant => new GrantLeaseCommand(Number(), Number()),
            CommandFormat.Revoke => new RevokeLeaseCommand(Number(), Number()),
            var kind and (CommandFormat.Put or CommandFormat.Delete or CommandFormat.Txn) =>
                new WriteCommand(Op(kind, 0)),
            var other => throw Damaged($"{other} is not a known command type"),
        };
        return _rest.IsEmpty ? command : throw Damaged("unexpected data follows the command");
    }

    private Op Op(byte kind, int depth) => kind switch
    {
        CommandFormat.Put => Put(),
        CommandFormat.Delete => Delete(),
        CommandFormat.Txn when depth < MaxDepth => new TxnOp(Compares(), Ops(depth + 1), Ops(depth + 1)),
        CommandFormat.Range => Range(),
        _ => throw Damaged($"{kind} is not a valid operation type here"),
    };

    private PutOp Put()
    {
        var flags = Flags(7);
        return new PutOp(Text(), Text())
        {
            Lease = Number(),
            PrevKv = (flags & 1) != 0,
            IgnoreValue = (flags & 2) != 0,
            IgnoreLease = (flags & 4) != 0,
        };
    }

    private DeleteRangeOp Delete()
    {
        var flags = Flags(1);
        return new DeleteRangeOp(KeyRange()) { PrevKv = (flags & 1) != 0 };
    }

    private RangeOp Range()
    {
        var flags = Flags(3);
        return new RangeOp(KeyRange())
        {
            KeysOnly = (flags & 1) != 0,
            CountOnly = (flags & 2) != 0,
            Revision = Number(),
            Limit = Number(),
            SortOrder = (SortOrder)Choice(),
            SortTarget = (SortTarget)Choice(),
            MinModRevision = Number(),
            MaxModRevision = Number(),
            MinCreateRevision = Number(),
            MaxCreateRevision = Number(),
        };
    }

    private List<Compare> Compares()
    {
        var compares = new List<Compare>();
        for (var left = Count(); left > 0; left--)
        {
            var (target, result) = ((CompareTarget)Choice(), (CompareResult)Choice());
            compares.Add(new Compare(KeyRange(), target, result) { Number = Number(), Value = Text() });
        }

        return compares;
    }

    private List<Op> Ops(int depth)
    {
        var ops = new List<Op>();
        for (var left = Count(); left > 0; left--)
        {
            ops.Add(Op(Byte(), depth));
        }

        return ops;
    }

    private KeyRange KeyRange() => new(Text(), Text());

    /// <summary>Reads the number of the following elements, which take at least one byte each.</summary>
    private long Count() => Number() is >= 0 and var count && count <= _rest.Length
        ? count
        : throw Damaged("a count exceeds the remaining bytes");

    private Bytes Text()
    {
        var length = Count();
        var text = array is null
            ? Bytes.Copy(_rest[..(int)length])
            : Bytes.Part(array, offset + _length - _rest.Length, (int)length);
        _rest = _rest[(int)length..];
        return text;
    }

    /// <summary>Reads an enum value. The store rejects unknown ones.</summary>
    private int Choice() => Number() is >= int.MinValue and <= int.MaxValue and var choice
        ? (int)choice
        : throw Damaged("an enum value is out of range");

    private byte Flags(byte known) => Byte() is var flags && (flags & ~known) == 0
        ? flags
        : throw Damaged("it has an unknown flag");

    private long Number()
    {
        var number = 0UL;
        for (var shift = 0; shift < 64; shift += 7)
        {
            var part = Byte();
            number |= (ulong)(part & 0x7F) << shift;
            if (part < 0x80)
            {
                return unchecked((long)(number >> 1) ^ -(long)(number & 1));
            }
        }

        throw Damaged("a number is not terminated");
    }

    private byte Byte()
    {
        if (_rest.IsEmpty)
        {
            throw Damaged("the data is truncated");
        }

        var value = _rest[0];
        _rest = _rest[1..];
        return value;
    }

    private readonly InvalidDataException Damaged(string what) =>
        new($"This is not a command of Vigil: at byte {_length - _rest.Length} of {_length} {what}.");
}
