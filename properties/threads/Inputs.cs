namespace Vigil.Properties.Threads;

/// <summary>Generators with few values, so that calls conflict.</summary>
internal static class Inputs
{
    public static Gen<string> Keys { get; } = Gen.Elements("a", "b");

    public static Gen<string> Values { get; } = Gen.Elements("x", "y", "z");

    public static Gen<int> Revisions { get; } = Gen.Elements(0, 0, 2, 3, 4, 5);

    public static Gen<int> Indexes { get; } = Gen.Choose(0, 1);

    public static Gen<int> Ids { get; } = Gen.Choose(1, 2);

    public static Gen<bool> Flags { get; } = Gen.Elements(false, true);
}
