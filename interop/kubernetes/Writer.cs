using System.Diagnostics;
using System.Net;

namespace Vigil.Interop.Kubernetes;

/// <summary>Creates, updates and deletes objects that nobody else writes.</summary>
/// <remarks>
/// A write with an unknown outcome is sent again. It can be applied only once, so a refusal of the repetition means
/// that it was applied; a refusal of a first attempt means that an acknowledged write was lost.
/// </remarks>
internal sealed class Writer(ApiServer server, Book book, int number)
{
    /// <summary>Leaves processor time to the servers.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(25);

    /// <summary>Writes until it is stopped; a write that has begun is completed.</summary>
    public async Task RunAsync(CancellationToken stop)
    {
        for (var i = 0; !stop.IsCancellationRequested; i++)
        {
            var map = await WriteAsync("ADDED", HttpMethod.Post, new ConfigMap($"w{number}-{i}", "0", Version: 0));
            for (var update = 1; update <= i % 4; update++)
            {
                map = await WriteAsync("MODIFIED", HttpMethod.Put, map with { Value = $"{update}" });
            }

            if (i % 3 > 0)
            {
                await WriteAsync("DELETED", HttpMethod.Delete, map);
            }
        }
    }

    private async Task<ConfigMap> WriteAsync(string type, HttpMethod method, ConfigMap map)
    {
        var (begin, isDelete) = (Stopwatch.GetTimestamp(), method == HttpMethod.Delete);
        var repeated = isDelete ? HttpStatusCode.NotFound : HttpStatusCode.Conflict;
        for (var retries = 0; ; retries++, await Task.Delay(Pause))
        {
            var (status, body) = await server.SendAsync(
                method, method == HttpMethod.Post ? "" : $"/{map.Name}", isDelete ? null : map.Write());
            if (status == repeated && retries > 0)
            {
                (status, body) = isDelete
                    ? (HttpStatusCode.OK, body)
                    : await server.SendAsync(HttpMethod.Get, $"/{map.Name}", body: null);
            }

            if (status is HttpStatusCode.OK or HttpStatusCode.Created)
            {
                map = isDelete ? map : map with { Version = ConfigMap.Read(body).Version };
                book.Wrote(type, map, begin, retries);
                await Task.Delay(Pause);
                return map;
            }

            if (status < HttpStatusCode.InternalServerError && status != HttpStatusCode.TooManyRequests)
            {
                throw new InvalidDataException($"{method} of {map} was answered with {body.ToJsonString()}");
            }
        }
    }
}
