namespace Vigil.Samples.Outbox;

/// <summary>Takes orders into an outbox, from which a background service sends them to the stock.</summary>
internal static class OrdersProgram
{
    public static Task Main(string[] arguments)
    {
        var builder = WebApplication.CreateSlimBuilder(arguments);
        builder.Services.AddSingleton(new Journal("outbox.txt")).AddHttpClient().AddHostedService<Relay>();
        var app = builder.Build();
        app.MapPut("/orders/{id}", static (string id, Journal outbox) => outbox.Append(id));
        return app.RunAsync();
    }

    private sealed class Relay(Journal outbox, HttpClient http, IConfiguration settings) : BackgroundService
    {
        private readonly Journal _sent = new("sent.txt");

        protected override async Task ExecuteAsync(CancellationToken stoppingToken)
        {
            using var timer = new PeriodicTimer(TimeSpan.FromSeconds(1));
            while (await timer.WaitForNextTickAsync(stoppingToken))
            {
                foreach (var id in outbox.Read().Except(_sent.Read()))
                {
                    if (settings["bug"] == "marks-first")
                    {
                        _sent.Append(id);
                    }

                    await http.RetryAsync(HttpMethod.Post, $"{settings["stock"]}/reservations/{id}", stoppingToken);
                    _sent.Append(id);
                }
            }
        }
    }
}
