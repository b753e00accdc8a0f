using System.ComponentModel;
using Microsoft.Extensions.DependencyInjection;

namespace Vigil.Server.Hosting;

/// <summary>Provides obsolete overloads of the methods in <see cref="VigilServices"/>.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class FormerVigilServices
{
    /// <summary>Adds a member and its services, configured by an existing options object.</summary>
    [Obsolete("Use AddVigil(options => …), which sets the same properties.")]
    public static IServiceCollection AddVigil(this IServiceCollection services, VigilServerOptions options)
    {
        ArgumentNullException.ThrowIfNull(options);
        return services.AddVigil(configured =>
        {
            foreach (var property in typeof(VigilServerOptions).GetProperties().Where(property => property.CanWrite))
            {
                property.SetValue(configured, property.GetValue(options));
            }
        });
    }
}
