using System.Net;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Vigil.Replica;

namespace Vigil.Server.Hosting.Http2;

/// <summary>
/// Kestrel's sockets, for all ports of the host. Connections are refused while there are too many open files or there
/// is no memory for them, and are ended like <see cref="AcceptedConnection"/> says.
/// </summary>
internal sealed class SocketListeners(
    IOptions<SocketTransportOptions> options, ILoggerFactory loggers, OpenFiles files, MemoryAccount memory)
    : IConnectionListenerFactory, IConnectionListenerFactorySelector
{
    /// <summary>The memory of an idle HTTP/2 connection that has served a call.</summary>
    private const int ConnectionBytes = 48 << 10;

    private readonly SocketTransportFactory _sockets = new(options, loggers);

    public bool CanBind(EndPoint endpoint) => _sockets.CanBind(endpoint);

    public async ValueTask<IConnectionListener> BindAsync(
        EndPoint endpoint, CancellationToken cancellationToken = default) =>
        new Listener(await _sockets.BindAsync(endpoint, cancellationToken), files, memory);

    private sealed class Listener(IConnectionListener sockets, OpenFiles files, MemoryAccount memory)
        : IConnectionListener
    {
        private int _open;

        public EndPoint EndPoint => sockets.EndPoint;

        /// <remarks>
        /// Refuses connections here and not in a middleware, which only sees a connection after others were accepted.
        /// </remarks>
        public async ValueTask<ConnectionContext?> AcceptAsync(CancellationToken cancellationToken = default)
        {
            while (await sockets.AcceptAsync(cancellationToken) is { } connection)
            {
                if (TryAdmit(connection) is { } accepted)
                {
                    return accepted;
                }

                connection.Abort(new ConnectionAbortedException("This process has too many connections."));
                await connection.DisposeAsync();
            }

            return null;
        }

        public ValueTask UnbindAsync(CancellationToken cancellationToken = default) =>
            sockets.UnbindAsync(cancellationToken);

        public ValueTask DisposeAsync() => sockets.DisposeAsync();

        private AcceptedConnection? TryAdmit(ConnectionContext connection)
        {
            var others = Volatile.Read(ref _open);
            if (connection.Features.Get<IConnectionSocketFeature>()?.Socket is { } socket
                && !files.TryTake(socket.Handle, others))
            {
                return null;
            }

            var reservation = memory.Connections.TryReserve(ConnectionBytes, holder: null);
            if (reservation is null)
            {
                memory.Free?.PrepareLoan(ConnectionBytes);
                reservation = memory.Connections.TryReserve(ConnectionBytes, holder: null);
            }

            if (reservation is null && others >= files.OwnOfPort)
            {
                memory.Connections.Report(Shortage.Rejected);
                return null;
            }

            Interlocked.Increment(ref _open);
            return new AcceptedConnection(connection, () =>
            {
                reservation?.Dispose();
                Interlocked.Decrement(ref _open);
            });
        }
    }
}
