using System.Runtime.CompilerServices;

namespace Vigil.Sim.RaceFinder;

/// <summary>Gives each simulated process its own connection pool behind a shared HTTP handler.</summary>
/// <remarks>A static <see cref="HttpClient"/> exists once, but real processes would each have their own.</remarks>
/// <param name="original">The handler that the program has created.</param>
internal sealed class ProcessHandlers(HttpMessageHandler original)
{
    /// <summary>The copies by process. The process that uses the original has null.</summary>
    private readonly ConditionalWeakTable<object, HttpMessageInvoker?> _copies = [];
    private bool _isOriginalTaken;

    /// <summary>Returns the copy for the calling process; null if that process uses the original.</summary>
    public HttpMessageInvoker? Find()
    {
        if (ControlledThread.Current is null || ControlledThreads.Machines is not { } host)
        {
            return null;
        }

        HttpMessageInvoker? copy = null;
        ControlledThread.RunInside(() => copy = _copies.GetOrAdd(host.Current ?? (object)host, _ => Create()));
        return copy;
    }

    private HttpMessageInvoker? Create()
    {
        // A derived handler may change the requests, so it can't be bypassed.
        var canCopy = original is SocketsHttpHandler || original.GetType() == typeof(HttpClientHandler);
        if (!_isOriginalTaken || !canCopy)
        {
            _isOriginalTaken = true;
            return null;
        }

        var sockets = original as SocketsHttpHandler ?? ThreadPoolInternals.FieldOf(original, "_underlyingHandler");
        var settings = ThreadPoolInternals.RequireField(typeof(SocketsHttpHandler), "_settings");
        var copy = new SocketsHttpHandler();
        settings.SetValue(copy, settings.GetValue(sockets));
        return new HttpMessageInvoker(copy);
    }
}
