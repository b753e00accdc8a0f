namespace Vigil.Seams;

/// <summary>
/// A stream as the caller enumerates it: it runs outside the caller's synchronization context, and cancellations
/// report the caller's own token.
/// </summary>
/// <param name="read">Starts to read. Its token is canceled with either of the caller's tokens.</param>
/// <param name="given">The token that was passed to the method; the enumeration may have another one.</param>
internal sealed class CallerStream<T>(
    Func<CancellationToken, IAsyncEnumerable<T>> read, CancellationToken given)
    : IAsyncEnumerable<T>
{
    public IAsyncEnumerator<T> GetAsyncEnumerator(CancellationToken cancellationToken = default) =>
        new Reader(read, given, cancellationToken);

    private sealed class Reader : IAsyncEnumerator<T>
    {
        private readonly CancellationToken _given;
        private readonly CancellationToken _own;
        private readonly CancellationTokenSource _either;
        private readonly IAsyncEnumerator<T> _responses;

        public Reader(
            Func<CancellationToken, IAsyncEnumerable<T>> read,
            CancellationToken given,
            CancellationToken own)
        {
            _given = given;
            _own = own;
            _either = CancellationTokenSource.CreateLinkedTokenSource(given, own);
            _responses = read(_either.Token).GetAsyncEnumerator(_either.Token);
        }

        public T Current => _responses.Current;

        public ValueTask<bool> MoveNextAsync()
        {
            using (CallerContext.Leave())
            {
                return MoveAsync();
            }
        }

        public ValueTask DisposeAsync()
        {
            using (CallerContext.Leave())
            {
                return EndAsync();
            }
        }

        private async ValueTask<bool> MoveAsync()
        {
            try
            {
                if (await _responses.MoveNextAsync())
                {
                    return true;
                }
            }
            catch (Exception e) when (_either.IsCancellationRequested)
            {
                // The inner exception has the linked token; the caller expects one of its own. Whatever failure
                // coincided with the cancellation becomes the inner exception.
                throw new OperationCanceledException(e.Message, e, UsersToken);
            }

            // A cancellation throws even if the stream ended at the same time.
            return _either.IsCancellationRequested ? throw new OperationCanceledException(UsersToken) : false;
        }

        private async ValueTask EndAsync()
        {
            await _responses.DisposeAsync();
            _either.Dispose();
        }

        private CancellationToken UsersToken => _given.IsCancellationRequested ? _given : _own;
    }
}
