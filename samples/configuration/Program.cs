using Vigil.Embedded;
using Vigil.Embedded.Hosting;

await using var store = await VigilStore.OpenAsync("data", new VigilStoreOptions { RetainRevisions = 1000 });

var builder = WebApplication.CreateBuilder(args);
builder.Configuration.AddVigilStore(store, "config/");
builder.Services.AddVigilStore(store);
builder.Services.AddHealthChecks().AddVigilStore();

var app = builder.Build();
app.MapHealthChecks("/health");
app.MapGet("/", (IConfiguration configuration) => configuration["Greeting"] ?? "Hello");
app.MapGet("/config/{name}", async (string name) =>
    await store.GetStringAsync($"config/{name}") is { } value ? Results.Text(value) : Results.NotFound());
app.MapPut("/config/{name}", async (string name, Stream body) =>
{
    using var reader = new StreamReader(body);
    await store.PutAsync($"config/{name}", await reader.ReadToEndAsync());
    return Results.NoContent();
});
await app.RunAsync();
