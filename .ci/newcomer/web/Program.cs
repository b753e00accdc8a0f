await using var app = Vigil.Samples.Web.ColorsApp.Build(webPort: 0, clientPort: 0);
await app.StartAsync();
Console.WriteLine($"serves {string.Join(' ', app.Urls)}");
await app.WaitForShutdownAsync();
