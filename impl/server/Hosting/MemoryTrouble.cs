using System.Globalization;

namespace Vigil.Server.Hosting;

/// <summary>Explains a lack of memory in one line, with the limit and a remedy.</summary>
internal static class MemoryTrouble
{
    /// <summary>
    /// The memory that this process may use, in bytes: the limit of its heap, which .NET sets to 75 % of its
    /// container's memory, or else the memory of the machine.
    /// </summary>
    public static long Available => GC.GetGCMemoryInfo().TotalAvailableMemoryBytes;

    /// <summary>Explains that this process has run out of memory.</summary>
    public static string Explain() => string.Create(
        CultureInfo.InvariantCulture,
        $"out of memory: this process may use {Available >> 20} MiB. Nothing that was acknowledged is lost: raise the"
        + $" memory limit of its container or service, or --memory-budget or DOTNET_GCHeapHardLimit if one is set, and"
        + $" start again");
}
