namespace Vigil.Replica;

/// <summary>A queue with many writers and one reader, until it is closed. Thread-safe.</summary>
/// <remarks>
/// Adding and closing use the same lock. So the reader gets every item whose result was
/// <see cref="EnqueueResult.Taken"/>, at the latest from the <see cref="Take"/> that follows <see cref="Close"/>.
/// </remarks>
internal sealed class Mailbox<T>
{
    /// <summary>Guards the fields below; no other lock is taken while it is held.</summary>
    private readonly object _gate = new();
    private List<T> _mail = [];
    private bool _isWoken;
    private bool _isClosed;
    private TaskCompletionSource? _reader;

    /// <summary>Adds an item at the end of the queue.</summary>
    /// <param name="mail">The item.</param>
    /// <param name="limit">The queue's length from which the item is refused. At least 1.</param>
    public EnqueueResult Add(T mail, int limit = int.MaxValue)
    {
        TaskCompletionSource? reader;
        lock (_gate)
        {
            if (_isClosed)
            {
                return EnqueueResult.Closed;
            }

            if (_mail.Count >= limit)
            {
                return EnqueueResult.Full;
            }

            _mail.Add(mail);
            (reader, _reader) = (_reader, null);
        }

        reader?.TrySetResult();
        return EnqueueResult.Taken;
    }

    /// <summary>Ends the reader's current or next wait, even if the queue is empty.</summary>
    public void Wake()
    {
        TaskCompletionSource? reader;
        lock (_gate)
        {
            (reader, _reader) = (_reader, null);
            _isWoken = reader is null;
        }

        reader?.TrySetResult();
    }

    /// <summary>Refuses further items and wakes the reader. May be called repeatedly.</summary>
    public void Close()
    {
        lock (_gate)
        {
            _isClosed = true;
        }

        Wake();
    }

    /// <summary>Removes and returns all items, oldest first; empty if there are none.</summary>
    public IReadOnlyList<T> Take()
    {
        lock (_gate)
        {
            if (_mail.Count == 0)
            {
                return [];
            }

            var mail = _mail;
            _mail = [];
            return mail;
        }
    }

    /// <summary>Completes when there is an item, or the mailbox was woken or closed. Only one wait at a time.</summary>
    public Task WaitAsync()
    {
        lock (_gate)
        {
            if (_mail.Count > 0 || _isWoken || _isClosed)
            {
                _isWoken = false;
                return Task.CompletedTask;
            }

            _reader = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            return _reader.Task;
        }
    }
}
