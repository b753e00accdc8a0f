using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.TestHost;
using Microsoft.Data.Sqlite;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Xunit;

namespace Vigil.Samples.Packages.Shop;

/// <summary>Tests of a shop. Each fails under some schedules, unless the shop is the fixed one.</summary>
public sealed class ShopTests : IDisposable
{
    /// <summary>A database in memory lives as long as one of its connections.</summary>
    private readonly SqliteConnection _connection =
        new($"Data Source={Guid.NewGuid():n};Mode=Memory;Cache=Shared;Pooling=False");

    public void Dispose() => _connection.Dispose();

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_customer_is_registered_once(bool isFixed)
    {
        await using var shop = await StartAsync(isFixed);
        using var client = shop.GetTestClient();
        await Task.WhenAll(client.PostAsync("/customers/ada", null), client.PostAsync("/customers/ada", null));
        Assert.Equal("1", await client.GetStringAsync("/customers"));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_changed_price_is_served(bool isFixed)
    {
        await using var shop = await StartAsync(isFixed);
        using var client = shop.GetTestClient();
        await Task.WhenAll(client.GetAsync("/prices/tea"), client.PutAsync("/prices/tea?price=4", null));
        Assert.Equal("4", await client.GetStringAsync("/prices/tea"));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_price_is_loaded_once(bool isFixed)
    {
        await using var shop = await StartAsync(isFixed);
        using var client = shop.GetTestClient();
        await Task.WhenAll(client.GetAsync("/prices/tea"), client.GetAsync("/prices/tea"));
        Assert.Equal(1, shop.Services.GetRequiredService<Prices>().Loads);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task No_mail_is_lost_at_a_shutdown(bool isFixed)
    {
        await using var shop = await StartAsync(isFixed);
        using var client = shop.GetTestClient();
        await client.PostAsync("/customers/ada", null);
        await shop.StopAsync();
        Assert.Equal(["ada"], shop.Services.GetRequiredService<Mailer>().Sent);
    }

    private async Task<WebApplication> StartAsync(bool isFixed)
    {
        var builder = WebApplication.CreateBuilder();
        builder.WebHost.UseTestServer();
        builder.Services.AddMemoryCache()
            .AddDbContext<ShopDatabase>(options => options.UseSqlite(_connection.ConnectionString))
            .AddSingleton(new Mailer(isFixed))
            .AddHostedService(services => services.GetRequiredService<Mailer>())
            .AddSingleton(services => ActivatorUtilities.CreateInstance<Customers>(services, isFixed))
            .AddSingleton(services => ActivatorUtilities.CreateInstance<Prices>(services, isFixed));
        var shop = builder.Build();
        shop.MapGet("/customers", (ShopDatabase database) => database.Customers.CountAsync());
        shop.MapPost(
            "/customers/{email}",
            (string email, Customers customers, ShopDatabase database) => customers.RegisterAsync(email, database));
        shop.MapGet("/prices/{id}", (string id, Prices prices, ShopDatabase database) => prices.GetAsync(id, database));
        shop.MapPut(
            "/prices/{id}",
            (string id, int price, Prices prices, ShopDatabase database) => prices.SetAsync(id, price, database));

        await _connection.OpenAsync();
        await using (var scope = shop.Services.CreateAsyncScope())
        {
            var database = scope.ServiceProvider.GetRequiredService<ShopDatabase>();
            await database.Database.EnsureCreatedAsync();
            database.Add(new Product("tea", 3));
            await database.SaveChangesAsync();
        }

        await shop.StartAsync();
        return shop;
    }
}
