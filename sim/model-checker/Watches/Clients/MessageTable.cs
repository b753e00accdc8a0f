using Google.Protobuf;
using Vigil.Sim.Engine;

namespace Vigil.Sim.ModelChecker;

/// <summary>Numbers the distinct messages and message queues of a search, so that a state stays small.</summary>
/// <remarks>Thread-safe.</remarks>
internal sealed class MessageTable : IConstant
{
    /// <summary>The number of the empty queue.</summary>
    public const ushort EmptyQueue = 0;

    private readonly AppendOnlyList<IMessage> _messages = new();
    private readonly AppendOnlyList<(int First, ushort Others)> _queues = new();
    private readonly Memo<(MessageParser Parser, ByteString Bytes), int> _numbers;
    private readonly Memo<(ushort Queue, int Message), ushort> _appended;

    /// <summary>Creates a table that has only the empty queue.</summary>
    public MessageTable()
    {
        _queues.Add(default);
        _numbers = new(message => _messages.Add(message.Parser.ParseFrom(message.Bytes)));
        _appended = new(added => (ushort)_queues.Add(added.Queue == EmptyQueue
            ? (added.Message, EmptyQueue)
            : (Peek(added.Queue), Enqueue(Dequeue(added.Queue), added.Message))));
    }

    /// <summary>Gets a message by its number. The caller must not change the message.</summary>
    public IMessage this[int number] => _messages[number];

    /// <summary>Returns the number of a message.</summary>
    public int NumberOf(IMessage message) => _numbers[(message.Descriptor.Parser, message.ToByteString())];

    /// <summary>Returns the first message of a queue that is not empty.</summary>
    public int Peek(ushort queue) => _queues[queue].First;

    /// <summary>Returns a queue without its first message.</summary>
    public ushort Dequeue(ushort queue) => _queues[queue].Others;

    /// <summary>Returns a queue with another message at its end.</summary>
    public ushort Enqueue(ushort queue, int message) => _appended[(queue, message)];
}
