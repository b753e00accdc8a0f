using Google.Protobuf;
using Vigil.Sim.Engine;

namespace Vigil.Sim.ModelChecker;

/// <summary>Numbers the distinct messages and message queues of a search, so that a state stays small.</summary>
internal sealed class MessageTable : IConstant
{
    /// <summary>The number of the empty queue.</summary>
    public const int EmptyQueue = 0;

    private readonly Numbering<(MessageParser Parser, ByteString Bytes)> _numbers = new();
    private readonly List<IMessage> _messages = [];
    private readonly Numbering<(int First, int Others)> _queues = new();

    /// <summary>Creates a table that has only the empty queue.</summary>
    public MessageTable() => _queues.NumberOf((First: -1, EmptyQueue));

    /// <summary>Gets a message by its number. The caller must not change the message.</summary>
    public IMessage this[int number] => _messages[number];

    /// <summary>Returns the number of a message.</summary>
    public int NumberOf(IMessage message)
    {
        var (parser, bytes) = (message.Descriptor.Parser, message.ToByteString());
        var number = _numbers.NumberOf((parser, bytes));
        if (number == _messages.Count)
        {
            _messages.Add(parser.ParseFrom(bytes));
        }

        return number;
    }

    /// <summary>Returns the first message of a queue that is not empty.</summary>
    public int Peek(int queue) => _queues[queue].First;

    /// <summary>Returns a queue without its first message.</summary>
    public int Dequeue(int queue) => _queues[queue].Others;

    /// <summary>Returns a queue with another message at its end.</summary>
    public int Enqueue(int queue, int message) =>
        _queues.NumberOf(queue == EmptyQueue ? (message, EmptyQueue) : (Peek(queue), Enqueue(Dequeue(queue), message)));
}
