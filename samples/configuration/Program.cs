using Vigil.Embedded;

await using var store = await VigilStore.OpenAsync("data", new VigilStoreOptions { RetainRevisions = 1000 });
var settings = new StoreConfiguration(store, "config/");
await settings.ReloadAsync();

var builder = WebApplication.CreateBuilder(args);
builder.Configuration.Sources.Add(settings);
builder.Services.AddSingleton(settings).AddHostedService<ConfigurationReloader>();

var app = builder.Build();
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
