using FsCheck;
using FsCheck.Fluent;

namespace Vigil.Properties.Store;

/// <summary>Small generators that those of requests and commands are built of.</summary>
internal static class Draws
{
    /// <summary>True in that percentage of the cases.</summary>
    public static Gen<bool> Chance(int percent) => Gen.Choose(0, 99).Select(drawn => drawn < percent);

    /// <summary>A number between two bounds, inclusive.</summary>
    public static Gen<long> Between(int least, int most) => Gen.Choose(least, most).Select(drawn => (long)drawn);

    /// <summary>Any value of an enumeration.</summary>
    public static Gen<T> Any<T>()
        where T : struct, Enum =>
        Gen.Elements(Enum.GetValues<T>());

    /// <summary>A generated value in that percentage of the cases, and otherwise the default.</summary>
    public static Gen<T> Sometimes<T>(this Gen<T> value, int percent)
        where T : struct =>
        Either(percent, value, Gen.Constant(default(T)));

    /// <summary>The first generator in that percentage of the cases, and otherwise the second.</summary>
    public static Gen<T> Either<T>(int percent, Gen<T> first, Gen<T> second) =>
        Gen.Choose(0, 99).SelectMany(drawn => drawn < percent ? first : second);

    /// <summary>From none to that many values.</summary>
    public static Gen<T[]> UpTo<T>(this Gen<T> value, int most) =>
        Gen.Choose(0, most).SelectMany(count => value.ArrayOf(count));
}
