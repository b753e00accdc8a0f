namespace Vigil.Samples.Outbox;

/// <summary>Reserves an item for each order.</summary>
internal static class StockProgram
{
    public static Task Main(string[] arguments)
    {
        var app = WebApplication.CreateSlimBuilder(arguments).Build();
        var reservations = new Journal("reservations.txt");
        var isIdempotent = app.Configuration["bug"] != "not-idempotent";
        app.MapPost("/reservations/{id}", (string id) => reservations.Append(id, isUnique: isIdempotent));
        app.MapGet("/reservations", () => string.Join(' ', reservations.Read()));
        return app.RunAsync();
    }
}
