using System.Collections.Concurrent;
using System.Threading.Channels;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.Caching.Memory;
using Microsoft.Extensions.Hosting;

namespace Vigil.Samples.Packages.Shop;

/// <summary>Registers customers. Two requests may both find that an address is new.</summary>
internal sealed class Customers(bool isFixed, Mailer mailer)
{
    public async Task RegisterAsync(string email, ShopDatabase database)
    {
        if (isFixed)
        {
            if (await database.Database.ExecuteSqlAsync(
                $"INSERT INTO Customers (Email) SELECT {email} EXCEPT SELECT Email FROM Customers") > 0)
            {
                mailer.Queue(email);
            }
        }
        else if (!await database.Customers.AnyAsync(customer => customer.Email == email))
        {
            database.Add(new Customer(0, email));
            await database.SaveChangesAsync();
            mailer.Queue(email);
        }
    }
}

/// <summary>Caches prices. Two requests may both load one, and a slow one may put back an old one.</summary>
internal sealed class Prices(bool isFixed, IMemoryCache cache) : IDisposable
{
    private readonly SemaphoreSlim _gate = new(isFixed ? 1 : int.MaxValue);
    private int _loads;

    public int Loads => Volatile.Read(ref _loads);

    public void Dispose() => _gate.Dispose();

    public async Task<int> GetAsync(string id, ShopDatabase database)
    {
        await _gate.WaitAsync();
        try
        {
            if (!cache.TryGetValue(id, out int price))
            {
                Interlocked.Increment(ref _loads);
                price = await database.Products.Where(one => one.Id == id).Select(one => one.Price).SingleAsync();
                cache.Set(id, price);
            }

            return price;
        }
        finally
        {
            _gate.Release();
        }
    }

    public async Task SetAsync(string id, int price, ShopDatabase database)
    {
        await _gate.WaitAsync();
        try
        {
            await database.Products.Where(one => one.Id == id)
                .ExecuteUpdateAsync(set => set.SetProperty(one => one.Price, price));
            cache.Remove(id);
        }
        finally
        {
            _gate.Release();
        }
    }
}

/// <summary>Sends mail in the background. What is still queued at a shutdown may be lost.</summary>
internal sealed class Mailer(bool isFixed) : BackgroundService
{
    private readonly Channel<string> _queue = Channel.CreateUnbounded<string>();

    public ConcurrentQueue<string> Sent { get; } = new();

    public void Queue(string address) => _queue.Writer.TryWrite(address);

    public override async Task StopAsync(CancellationToken cancellationToken)
    {
        await base.StopAsync(cancellationToken);
        while (isFixed && _queue.Reader.TryRead(out var address))
        {
            Sent.Enqueue(address);
        }
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        await foreach (var address in _queue.Reader.ReadAllAsync(stoppingToken))
        {
            Sent.Enqueue(address);
        }
    }
}
