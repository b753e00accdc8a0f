using FsCheck;
using FsCheck.Fluent;

namespace Vigil.Properties.Support;

/// <summary>Generators of lists.</summary>
internal static class Lists
{
    /// <summary>Lists whose length is between two bounds, both included.</summary>
    public static Gen<List<T>> Between<T>(this Gen<T> item, int min, int max) =>
        Gen.Choose(min, max).SelectMany(length => item.ListOf(length));
}
