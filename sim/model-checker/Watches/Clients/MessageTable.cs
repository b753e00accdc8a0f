using Google.Protobuf;
using Vigil.Sim.Engine;

namespace Vigil.Sim.ModelChecker;

/// <summary>Numbers the distinct messages and message queues of a search, so that a state stays small.</summary>
internal sealed class MessageTable : IConstant
{
    /// <summary>The number of the empty queue.</summary>
    public const ushort EmptyQueue = 0;

    private readonly List<IMessage> _messages = [];
    private readonly Dictionary<(Type, ByteString), int> _numbers = [];
    private readonly List<(int First, ushort Others)> _queues = [default];
    private readonly Dictionary<(ushort Queue, int Message), ushort> _appended = [];

    /// <summary>Gets a message by its number. The caller must not change the message.</summary>
    public IMessage this[int number] => _messages[number];

    /// <summary>Returns the number of a message.</summary>
    public int NumberOf(IMessage message)
    {
        var bytes = message.ToByteString();
        if (_numbers.TryAdd((message.GetType(), bytes), _messages.Count))
        {
            _messages.Add(message.Descriptor.Parser.ParseFrom(bytes));
        }

        return _numbers[(message.GetType(), bytes)];
    }

    /// <summary>Returns the first message of a queue that is not empty.</summary>
    public int Peek(ushort queue) => _queues[queue].First;

    /// <summary>Returns a queue without its first message.</summary>
    public ushort Dequeue(ushort queue) => _queues[queue].Others;

    /// <summary>Returns a queue with another message at its end.</summary>
    public ushort Enqueue(ushort queue, int message)
    {
        if (!_appended.TryGetValue((queue, message), out var longer))
        {
            _queues.Add(queue == EmptyQueue ? (message, EmptyQueue) : (Peek(queue), Enqueue(Dequeue(queue), message)));
            _appended[(queue, message)] = longer = (ushort)(_queues.Count - 1);
        }

        return longer;
    }
}
