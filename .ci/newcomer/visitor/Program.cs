using Vigil.Client;
using Vigil.Client.Hosting;

using var timeout = new CancellationTokenSource(TimeSpan.FromSeconds(30));
using var page = new HttpClient { BaseAddress = new Uri(args[0]) };
await using var client = VigilChannel.Connect(args[1]);
var put = await client.PutAsync("colors/sky", "blue", timeout.Token);
var read = await client.GetAsync("colors/sky", timeout.Token);
var shown = await page.GetStringAsync("colors/sky", timeout.Token);
Console.WriteLine($"read {read.Kvs[0].Value.ToStringUtf8()}, page {shown}");
await page.PutAsync("colors/sky?value=grey", null, timeout.Token);
var since = ClientWatchOptions.For(KeySelector.Exactly("colors/sky")) with { StartRevision = put.Header.Revision + 1 };
await foreach (var response in client.WatchAsync(since, timeout.Token))
{
    Console.WriteLine($"watched {response.Events[0].Kv.Value.ToStringUtf8()}");
    break;
}
