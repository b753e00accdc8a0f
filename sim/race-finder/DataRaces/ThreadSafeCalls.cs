using dnlib.DotNet;
using dnlib.DotNet.Emit;

namespace Vigil.Sim.RaceFinder;

/// <summary>
/// Recognizes calls to the thread-safe types of .NET, to its caches and to files. Each call is atomic, but another
/// thread may run between two.
/// </summary>
internal static class ThreadSafeCalls
{
    /// <summary>The name of a use that enters a lock.</summary>
    public const string Lock = "a lock";

    /// <summary>The <see cref="SharedUse.What"/> of all calls of caches.</summary>
    public const string Cache = "cache";

    /// <summary>All other calls count as using one object, since theirs is not known.</summary>
    public const string What = "calls";

    /// <summary>The beginnings of the full names of the types.</summary>
    private static readonly string[] Types =
    [
        "System.Collections.Concurrent.", "System.Collections.Immutable.ImmutableInterlocked", "System.Lazy`1",
        "System.Threading.Cancellation", "System.Threading.Channels.Channel", "System.Threading.CountdownEvent",
        "System.Threading.EventWaitHandle", "System.Threading.Interlocked", "System.Threading.LazyInitializer",
        "System.Threading.ManualResetEventSlim", "System.Threading.ReaderWriterLock", "System.Threading.Semaphore",
        "System.Threading.SpinLock", "System.Threading.Tasks.Sources.Manual", "System.Threading.Timer",
        "System.Threading.Tasks.TaskCompletionSource", "System.Threading.Volatile", "System.Threading.WaitHandle",
    ];

    private static readonly HashSet<string> Caches = new(StringComparer.Ordinal)
    {
        "IMemoryCache", "MemoryCache", "CacheExtensions", "IDistributedCache", "DistributedCacheExtensions",
        "HybridCache",
    };

    /// <summary>Their members that no other thread can influence.</summary>
    private static readonly string[] Constant =
        [".ctor", "get_None", "get_Token", "get_Task", "get_CanBeCanceled", "op_Equality", "op_Inequality"];

    /// <summary>The use that an instruction is; null if it is no such call.</summary>
    public static SharedUse? Use(Instruction instruction, string where)
    {
        if (instruction.OpCode.Code is not (Code.Call or Code.Callvirt)
            || instruction.Operand is not IMethod { DeclaringType.ScopeType.FullName: var type } called
            || Constant.Contains(called.Name.String))
        {
            return null;
        }

        var method = called.Name.String;
        if (type.StartsWith("Microsoft.Extensions.Caching.", StringComparison.Ordinal))
        {
            return Caches.Contains(type[(type.LastIndexOf('.') + 1)..]) && !method.Contains('_')
                ? new SharedUse(Cache, $"cache.{method}", UseKind.Call, where)
                : null;
        }

        var name = type switch
        {
            "System.IO.File" or "System.IO.Directory" => Name(),

            // Machines don't instrument gRPC, and a loop that polls this state must still let other threads run.
            "Grpc.Net.Client.GrpcChannel" => method == "get_State" ? Name() : null,
            "System.Threading.Monitor" or "System.Threading.Lock" =>
                method is "Enter" or "TryEnter" or "EnterScope" ? Lock : null,
            "System.Threading.Tasks.Task" =>
                method.StartsWith("get_Is", StringComparison.Ordinal) || method == "get_Status" ? Name() : null,
            _ => Array.Exists(Types, one => type.StartsWith(one, StringComparison.Ordinal)) ? Name() : null,
        };
        return name is null ? null : new SharedUse(What, name, UseKind.Call, where);

        string Name() => LibraryCalls.CallName(type, method);
    }
}
