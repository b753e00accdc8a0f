using System.Net;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Vigil.Replica;

namespace Vigil.Server.Hosting.Http2;

/// <summary>
/// Kestrel's sockets, for all ports of the host. The member refuses connections while there are too many open files or
/// there is no memory for them. They are ended like <see cref="AcceptedConnection"/> says.
/// </summary>
/// <remarks>
/// Only a host with <see cref="Listeners"/> belongs to the member. In any other host, a connection is subject to the
/// limits once it uses the member.
/// </remarks>
internal sealed class SocketListeners(
    IOptions<SocketTransportOptions> options,
    ILoggerFactory loggers,
    OpenFiles files,
    MemoryAccount memory,
    Listeners? own = null)
    : IConnectionListenerFactory, IConnectionListenerFactorySelector
{
    /// <summary>The memory of an idle HTTP/2 connection that has served a call.</summary>
    private const int ConnectionBytes = 48 << 10;

    private readonly SocketTransportFactory _sockets = new(options, loggers);

    public bool CanBind(EndPoint endpoint) => _sockets.CanBind(endpoint);

    public async ValueTask<IConnectionListener> BindAsync(
        EndPoint endpoint, CancellationToken cancellationToken = default) =>
        new Listener(await _sockets.BindAsync(endpoint, cancellationToken), files, memory, isOwn: own is not null);

    private sealed class Listener(IConnectionListener sockets, OpenFiles files, MemoryAccount memory, bool isOwn)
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
                var descriptor = connection.Features.Get<IConnectionSocketFeature>()?.Socket.Handle;
                var admission = new ConnectionAdmission(() => TryAdmit(descriptor));
                if (!isOwn || admission.TryAdmit())
                {
                    connection.Features.Set(admission);
                    return new AcceptedConnection(connection, admission.Dispose);
                }

                connection.Abort(new ConnectionAbortedException("This process has too many connections."));
                await connection.DisposeAsync();
            }

            return null;
        }

        public ValueTask UnbindAsync(CancellationToken cancellationToken = default) =>
            sockets.UnbindAsync(cancellationToken);

        public ValueTask DisposeAsync() => sockets.DisposeAsync();

        private Admitted? TryAdmit(nint? descriptor)
        {
            var others = Volatile.Read(ref _open);
            if (descriptor is { } file && !files.TryTake(file, others))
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
            return new Admitted(this, reservation);
        }

        private sealed class Admitted(Listener listener, IDisposable? reservation) : IDisposable
        {
            public void Dispose()
            {
                reservation?.Dispose();
                Interlocked.Decrement(ref listener._open);
            }
        }
    }
}
