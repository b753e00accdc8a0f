using Vigil.Seams;

namespace Vigil.Client;

/// <summary>A ring of servers: either one is used until it fails, or all are used in turn. Thread-safe.</summary>
internal sealed class Endpoints(IReadOnlyList<Endpoint> all, VigilClientOptions options, TimeProvider time) : IEndpoints
{
    /// <summary>Guards the fields below.</summary>
    private readonly object _gate = new();

    /// <summary>When each server failed last; only used with <see cref="VigilClientOptions.RoundRobin"/>.</summary>
    private readonly Dictionary<Endpoint, long> _failed = [];
    private IReadOnlyList<Endpoint> _all = all;
    private int _current;

    public int Count
    {
        get
        {
            lock (_gate)
            {
                return _all.Count;
            }
        }
    }

    public Endpoint Take()
    {
        lock (_gate)
        {
            if (options.RoundRobin)
            {
                _current = Next();
            }

            return _all[_current];
        }
    }

    public void Leave(Endpoint failed)
    {
        lock (_gate)
        {
            if (options.RoundRobin)
            {
                _failed[failed] = time.GetTimestamp();
            }
            else if (_all[_current] == failed)
            {
                _current = (_current + 1) % _all.Count;
            }
        }
    }

    /// <summary>Replaces the servers. Active calls to servers that are removed continue.</summary>
    /// <param name="all">At least one. Servers that were already known must be the same objects.</param>
    public void Replace(IReadOnlyList<Endpoint> all)
    {
        Invariant.Holds(all.Count > 0, "The client has no server.");
        lock (_gate)
        {
            var current = _all[_current];
            _all = all;
            _current = Math.Max(0, all.TakeWhile(endpoint => endpoint != current).Count() % all.Count);
            foreach (var gone in _failed.Keys.Except(all).ToArray())
            {
                _failed.Remove(gone);
            }
        }
    }

    /// <summary>The index of the next server that did not fail recently; if all did, of the next one.</summary>
    private int Next()
    {
        for (var step = 1; step <= _all.Count; step++)
        {
            var place = (_current + step) % _all.Count;
            if (!_failed.TryGetValue(_all[place], out var when) || time.GetElapsedTime(when) >= options.BackoffMax)
            {
                return place;
            }
        }

        return (_current + 1) % _all.Count;
    }
}
