namespace Vigil.Samples.Outbox;

/// <summary>A simple retry policy.</summary>
internal static class Retries
{
    /// <summary>Repeats a request until it succeeds, and returns the text of the answer.</summary>
    public static async Task<string> RetryAsync(
        this HttpClient http, HttpMethod method, string url, CancellationToken stop = default)
    {
        while (true)
        {
            using var attempt = CancellationTokenSource.CreateLinkedTokenSource(stop);
            attempt.CancelAfter(TimeSpan.FromSeconds(3));
            try
            {
                using var response = await http.SendAsync(new HttpRequestMessage(method, url), attempt.Token);
                return await response.EnsureSuccessStatusCode().Content.ReadAsStringAsync(attempt.Token);
            }
            catch (Exception failure) when (failure is HttpRequestException or OperationCanceledException)
            {
                await Task.Delay(TimeSpan.FromSeconds(1), stop);
            }
        }
    }
}
