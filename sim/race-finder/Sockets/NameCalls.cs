using System.Net;
using System.Runtime.InteropServices;
using System.Text;
using Vigil.Sim.Engine;

namespace Vigil.Sim.RaceFinder;

/// <summary>Answers the native calls by which .NET looks up hosts, with the names of simulated machines.</summary>
internal sealed unsafe partial class NameCalls(ThreadScheduler scheduler, TcpNetwork network)
{
    /// <summary>EAI_NONAME, as .NET numbers it.</summary>
    private const int NoSuchHost = 5;

    /// <summary>Answers one of <see cref="HookedMethods.NameCalls"/>; null leaves it to the system.</summary>
    public int? Call(string name, nint a, nint b, nint c, nint d, nint e)
    {
        if (name == "GetHostEntryForName")
        {
            return Resolve(Marshal.PtrToStringUTF8(a) ?? "", (int)b, (nint*)c);
        }

        if (scheduler.Machines is not { } machines)
        {
            return null;
        }

        if (name == "GetHostName")
        {
            return Write(machines.Current?.Machine.Name ?? TestExecution.Name, a, b);
        }

        var address = new IPAddress(new ReadOnlySpan<byte>((void*)a, (int)b));
        var host = IPAddress.IsLoopback(address) ? "localhost" : network.HostOf(address);
        return host is null ? NoSuchHost : Write(host, d, e);
    }

    private static int Write(string text, nint buffer, nint length) =>
        Encoding.UTF8.TryGetBytes($"{text}\0", new Span<byte>((void*)buffer, (int)length), out _) ? 0 : -1;

    [LibraryImport(
        "libSystem.Native",
        EntryPoint = "SystemNative_GetHostEntryForName",
        StringMarshalling = StringMarshalling.Utf8)]
    private static partial int GetHostEntry(string name, int family, nint* entry);

    private int? Resolve(string name, int family, nint* entry)
    {
        if (MachineOf(name) is not { } host)
        {
            return TcpNetwork.IsOwnName(name) ? null : Reject(name);
        }

        // For an address, the system fills the entry without asking anybody. Its first field is the canonical name.
        if (GetHostEntry($"{network.AddressOf(host)}", family, entry) != 0)
        {
            return NoSuchHost;
        }

        Marshal.FreeCoTaskMem(*entry);
        *entry = Marshal.StringToCoTaskMemUTF8(host);
        return 0;
    }

    /// <summary>Services often look up a host that they can do without, such as a collector of telemetry.</summary>
    private int Reject(string name)
    {
        if (scheduler.Machines?.Current is null)
        {
            throw scheduler.Refuse($"looks up the host {name}");
        }

        ControlledThreads.Note($"the host {name}, whose lookup fails on a simulated machine");
        return NoSuchHost;
    }

    /// <summary>A name without a dot may be that of a machine that starts later.</summary>
    private string? MachineOf(string name) => scheduler.Machines?.World.Machines is not { } all
        ? null
        : all.FirstOrDefault(one => one.Name.Equals(name, StringComparison.OrdinalIgnoreCase))?.Name
            ?? (name.Contains('.', StringComparison.Ordinal) || TcpNetwork.IsOwnName(name) ? null : name);
}
