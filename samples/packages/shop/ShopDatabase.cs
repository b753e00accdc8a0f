using Microsoft.EntityFrameworkCore;

namespace Vigil.Samples.Packages.Shop;

/// <summary>The tables of the shop.</summary>
internal sealed class ShopDatabase(DbContextOptions<ShopDatabase> options) : DbContext(options)
{
    public DbSet<Customer> Customers => Set<Customer>();

    public DbSet<Product> Products => Set<Product>();
}

/// <summary>Somebody who has registered.</summary>
internal sealed record Customer(int Id, string Email);

/// <summary>Something for sale.</summary>
internal sealed record Product(string Id, int Price);
