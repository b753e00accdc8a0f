namespace Vigil.Interop.Kubernetes;

/// <summary>Writes and watches objects while <c>.ci/kubernetes</c> does things to the store below the server.</summary>
/// <remarks>
/// Each line of the input names a phase that has ended, and is answered with a row of a table. After an empty line,
/// writing ends; after the end of the input, the objects are listed and compared.
/// </remarks>
internal static class KubernetesCommand
{
    private const int Writers = 4;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);

    /// <summary>Runs the command, and returns its exit code.</summary>
    public static async Task<int> RunAsync(string url, string certificate, string token)
    {
        using var server = new ApiServer(url, certificate, token);
        var book = new Book();
        try
        {
            await WriteAsync(server, book);
            Console.WriteLine();
            await Console.In.ReadToEndAsync();
            Console.WriteLine(book.Check((await server.ListAsync()).Items.Where(IsOurs)));
            return 0;
        }
        catch (Exception e) when (e is InvalidDataException or HttpRequestException or TimeoutException)
        {
            Console.WriteLine($"FAILED: {e.Message}");
            return 1;
        }
    }

    private static async Task WriteAsync(ApiServer server, Book book)
    {
        using CancellationTokenSource stop = new(), end = new();
        var watch = WatchAsync(server, book, (await server.ListAsync()).Version, end.Token);
        var writers = Task.WhenAll(
            Enumerable.Range(0, Writers).Select(one => new Writer(server, book, one).RunAsync(stop.Token)));
        while (await Console.In.ReadLineAsync() is { Length: > 0 } phase)
        {
            Console.WriteLine(book.Report(phase));
        }

        await stop.CancelAsync();
        await writers.WaitAsync(Timeout);

        // If events are missing, the comparison says which.
        for (var left = Timeout; left > TimeSpan.Zero && !book.IsComplete && !watch.IsCompleted; left -= Pause)
        {
            await Task.Delay(Pause);
        }

        await end.CancelAsync();
        await watch;
    }

    private static async Task WatchAsync(ApiServer server, Book book, long version, CancellationToken end)
    {
        while (!end.IsCancellationRequested)
        {
            try
            {
                await foreach (var (type, map) in server.WatchAsync(version, end).Where(one => IsOurs(one.Map)))
                {
                    book.Saw(type, map);
                    version = map.Version;
                }
            }
            catch (Exception e) when (e is IOException or OperationCanceledException or HttpRequestException)
            {
                // Like an informer, it continues after the last event.
            }

            await Task.Delay(Pause, CancellationToken.None);
        }
    }

    /// <remarks>Kubernetes adds a ConfigMap with its certificate authority to each namespace.</remarks>
    private static bool IsOurs(ConfigMap map) => map.Name.StartsWith('w');
}
