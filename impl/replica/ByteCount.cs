namespace Vigil.Replica;

/// <summary>Formats sizes for messages.</summary>
internal static class ByteCount
{
    public static string Format(long bytes) => FormattableString.Invariant($"{bytes / 1048576.0:0.#} MiB");
}
