using System.Runtime.InteropServices;

namespace Vigil.Sim.RaceFinder;

/// <summary>
/// The methods in which .NET calls the controller: the few that everything else in its threading goes through.
/// </summary>
/// <remarks>
/// Tasks, channels, semaphores, <c>Lock</c>, timers and reader-writer locks need no hooks of their own: they queue
/// work, set timers, enter monitors and wait for handles.
/// </remarks>
internal static class HookedMethods
{
    /// <summary>The assembly and the namespace of sockets.</summary>
    public const string Sockets = "System.Net.Sockets";

    /// <summary>The assembly and the namespace of the HTTP client.</summary>
    public const string Http = "System.Net.Http";

    /// <summary>The assembly that has the controller.</summary>
    public const string CoreLib = "System.Private.CoreLib";

    private const string NameResolution = "System.Net.NameResolution";
    private const string Threading = "System.Threading.";
    private const string Thread = Threading + "Thread";
    private const string Monitor = Threading + "Monitor";
    private const string WaitHandle = Threading + "WaitHandle";
    private const string Environment = "System.Environment";
    private const string Runtime = "System.Runtime.";

    private static readonly (int, int) Until10 = (0, 10);
    private static readonly (int, int) Since11 = (11, int.MaxValue);

    public static IReadOnlyList<HookedMethod> All { get; } =
    [
        new(Threading + "ThreadPoolWorkQueue", "Enqueue", "Enqueue", 1),
        new(Threading + "ThreadPoolWorkQueue", "EnqueueAtHighPriority", "Enqueue", 1),
        new(Threading + "ThreadPool", "TryPopCustomWorkItem", "TryPop", 0),
        new(Threading + "TimerQueue", "SetTimer", "SetTimer", 0, 1),
        new(Threading + "TimerQueueTimer", "Fire", "Fire", 0, 1),
        new(Threading + "ProcessorIdCache", "GetCurrentProcessorId", "ProcessorId"),
        new(Thread, "Sleep", "Sleep", 0) { Parameters = ["Int32"] },
        new(Thread, "SpinWait", "SpinWait"),
        new(Thread, "Yield", "Yield"),
        new(Thread, "UninterruptibleSleep0", "Yield"),
        new(Thread, "Join", "Join", 0, 1) { Parameters = ["Int32"] },
        new(Thread, "Interrupt", "Interrupt", 0) { Parameters = [] },
        new(Thread, "get_ThreadState", "StateOf", 0),
        new(Thread, "StartCore", "Starting", 0),
        new(Thread + "+StartHelper", "Run", "Ended") { IsAtEnd = true },
        new(Thread + "+StartHelper", "Run", "Began"),

        // A later hook of a method is called first. Since .NET 11, monitors have no slow path of their own.
        new(Monitor, "Enter", "Enter", 0) { Parameters = ["Object"], Versions = Since11 },
        new(Monitor, "TryEnter", "TryEnter", 0, 1) { Parameters = ["Object", "Int32"], Versions = Since11 },
        new(Monitor, "Enter", "EnteringLock", 0) { Parameters = ["Object"], IgnoresAnswer = true },
        new(Monitor, "Enter", "EnteringLock", 0)
        {
            Parameters = ["Object", "Boolean&"],
            IgnoresAnswer = true,
            Versions = Until10,
        },
        new(Monitor, "TryEnter", "EnteringLock", 0) { Parameters = ["Object", "Int32"], IgnoresAnswer = true },
        new(Monitor, "TryEnter_Timeout_WithLockTaken", "EnteringLock", 0) { IgnoresAnswer = true, Versions = Until10 },
        new(Threading + "Lock", "Enter", "EnteringLock", 0) { IgnoresAnswer = true },
        new(Threading + "Lock", "EnterAndGetCurrentThreadId", "EnteringLock", 0) { IgnoresAnswer = true },
        new(Monitor, "Enter_Slowpath", "Enter", 0) { Parameters = ["Object"], Versions = Until10 },
        new(Monitor, "TryEnter_Slowpath", "TryEnter", 0, 1) { Parameters = ["Object", "Int32"], Versions = Until10 },
        new(Monitor, "Wait", "Wait", 0, 1) { Parameters = ["Object", "Int32"] },
        new(Monitor, "Pulse", "Pulse", 0) { Parameters = ["Object"] },
        new(Monitor, "PulseAll", "PulseAll", 0) { Parameters = ["Object"] },
        new(WaitHandle, "WaitOneCore", "WaitOne", 0, 1),
        new(WaitHandle, "WaitMultipleIgnoringSyncContextCore", "WaitMany", 0, 1, 2),
        new(WaitHandle, "SignalAndWait", "SignalAndWait", 0, 1, 2)
        {
            Parameters = ["WaitHandle", "WaitHandle", "Int32"],
        },
        new(Threading + "EventWaitHandle", "Set", "Signal", 0) { Parameters = [], IsAtEnd = true },
        new(Threading + "EventWaitHandle", "Set", "Signal", 0) { Parameters = ["SafeWaitHandle"], IsAtEnd = true },
        new(Threading + "Semaphore", "ReleaseCore", "Signal", 0) { IsAtEnd = true },
        new(Threading + "Mutex", "ReleaseMutex", "Signal", 0) { IsAtEnd = true },
        new(Environment, "FailFast", "FailingFast", 0) { Parameters = ["String"], IgnoresAnswer = true },
        new(Environment, "FailFast", "FailingFast", 0)
        {
            Parameters = ["String", "Exception"],
            IgnoresAnswer = true,
        },
        new(Threading + "SpinWait", "SpinOnceCore", "SpinRound", 0),
        Finalizable(Threading + "Tasks.TaskExceptionHolder"),
        Finalizable(Threading + "TimerHolder"),
        new("System.Reflection.RuntimeMethodInfo", "Invoke", "Invoking", 0, 4) { IgnoresAnswer = true },
        new("System.Reflection.RuntimeMethodInfo", "Invoke", "Invoked", 0, HookedMethod.Result) { IsAtEnd = true },
        new(Runtime + "CompilerServices.RuntimeHelpers", "GetHashCode", "HashCode", 0),
        new("Interop", "GetRandomBytes", "FillRandom", 0, 1),
        new("Interop", "GetCryptographicallySecureRandomBytes", "FillRandom", 0, 1) { Platform = OSPlatform.Linux },
        RejectedOnWindows(Threading + "ThreadPoolBoundHandle", "BindHandle", "UsingOverlappedIO"),

        // What each simulated machine has for itself.
        new(Runtime + "CompilerServices.AsyncTaskMethodBuilder`1+AsyncStateMachineBox`1", "MoveNext", "Resuming", 0)
        {
            Parameters = ["Thread"],
        },
        new(Environment, "GetEnvironmentVariable", "Variable", 0, HookedMethod.Result)
        {
            Parameters = ["String"], IsAtEnd = true, ReplacesResult = true,
        },
        new(Environment, "GetEnvironmentVariables", "Variables", HookedMethod.Result)
        {
            Parameters = [], IsAtEnd = true,
        },
        new(Threading + "TimerQueueTimer", "Change", "ChangingTimer", 0)
        {
            Parameters = ["UInt32", "UInt32"], IgnoresAnswer = true,
        },
        new(Environment, "SetEnvironmentVariableCore", "SetVariable", 0, 1),
        new(Runtime + "InteropServices.SafeHandle", ".ctor", "CreatedHandle", 0) { IsAtEnd = true },
        new(Threading + "Mutex", ".ctor", "CreatingMutex") { Parameters = [], IgnoresAnswer = true },
        new(Threading + "Mutex", ".ctor", "CreatingMutex") { Parameters = ["Boolean"], IgnoresAnswer = true },
        NamedMutex(".ctor", 2, "Boolean", "String"),
        NamedMutex(".ctor", 2, "Boolean", "String", "Boolean&"),
        NamedMutex(".ctor", 2, "Boolean", "String", "NamedWaitHandleOptions"),
        NamedMutex(".ctor", 2, "Boolean", "String", "NamedWaitHandleOptions", "Boolean&"),
        NamedMutex(".ctor", 1, "String", "NamedWaitHandleOptions"),
        NamedMutex("OpenExisting", 0, "String"),
        NamedMutex("OpenExisting", 0, "String", "NamedWaitHandleOptions"),
        NamedMutex("TryOpenExisting", 0, "String", "Mutex&"),
        NamedMutex("TryOpenExisting", 0, "String", "NamedWaitHandleOptions", "Mutex&"),
        new(Environment, "Exit", "Exiting", 0) { IgnoresAnswer = true },
        new("System.Reflection.Assembly", "GetEntryAssembly", "EntryAssembly", HookedMethod.Result)
        {
            IsAtEnd = true, ReplacesResult = true,
        },
        new(Runtime + "InteropServices.PosixSignalRegistration", "Create", "HandlesSignal", 0, 1, HookedMethod.Result)
        {
            IsAtEnd = true,
        },
    ];

    /// <summary>
    /// Methods of other assemblies that reach outside the process, draw random numbers there, are given the handler
    /// of HTTP requests, or construct objects with finalizers. Each has the name of its assembly.
    /// </summary>
    public static IReadOnlyList<(string Assembly, HookedMethod Method)> Gates { get; } =
    [
        ("System.Diagnostics.Process", new("System.Diagnostics.Process", "StartCore", "StartingProcess")
        {
            IgnoresAnswer = true,
        }),
        (Sockets, new($"{Sockets}.SocketAsyncContext", "ShouldRetrySyncOperation", "SocketBlocks", 0)
        {
            IgnoresAnswer = true,
            Platform = OSPlatform.Linux,
        }),
        (Sockets, RejectedOnWindows($"{Sockets}.SocketPal", "CreateSocket", "UsingNetwork") with
        {
            Parameters = ["AddressFamily", "SocketType", "ProtocolType", "SafeSocketHandle&"],
        }),
        (NameResolution, RejectedOnWindows("System.Net.NameResolutionPal", "TryGetAddrInfo", "UsingNetwork")),
        (NameResolution, RejectedOnWindows("System.Net.NameResolutionPal", "GetAddrInfoAsync", "UsingNetwork")),
        ("System.IO.FileSystem.Watcher", new("System.IO.FileSystemWatcher", "StartRaisingEvents", "WatchingFiles")
        {
            Platform = OSPlatform.Windows,
        }),
        ("System.Security.Cryptography", new(
            "System.Security.Cryptography.RandomNumberGeneratorImplementation", "GetBytes", "FillRandom", 0, 1)
        {
            Parameters = ["Byte*", "Int32"],
        }),
        (Http, new($"{Http}.HttpMessageInvoker", ".ctor", "HttpHandler", 1)
        {
            Parameters = ["HttpMessageHandler", "Boolean"],
            ReplacesArgument = true,
        }),
        (Http, new($"{Http}.DelegatingHandler", "set_InnerHandler", "HttpHandler", 1) { ReplacesArgument = true }),
        (Http, Finalizable($"{Http}.HttpConnection")),
        (Http, Finalizable($"{Http}.Http2Connection")),
        (Http, Finalizable($"{Http}.Http2Connection+Http2Stream+Http2ReadWriteStream")),
        (Sockets, Finalizable($"{Sockets}.Socket", ["AddressFamily", "SocketType", "ProtocolType"])),
        (Sockets, Finalizable($"{Sockets}.Socket", ["SafeSocketHandle", "Boolean"])),
        (Sockets, Finalizable($"{Sockets}.SocketAsyncEventArgs", ["Boolean"])),
        (Sockets, Finalizable($"{Sockets}.NetworkStream", ["Socket", "FileAccess", "Boolean"])),
    ];

    /// <summary>The native functions of sockets that the controller may answer, without their common prefix.</summary>
    public static IReadOnlyList<string> SocketCalls { get; } =
    [
        "Socket", "Bind", "Listen", "Accept", "Connect", "Connectx", "Send", "SendMessage", "SendFile", "Receive",
        "ReceiveMessage", "Shutdown", "Disconnect", "Close", "GetSockName", "GetPeerName", "GetBytesAvailable",
        "GetSocketErrorOption", "SetLingerOption", "SetSockOpt", "Poll", "Select", "TryChangeSocketEventRegistration",
    ];

    /// <summary>Those that look up hosts.</summary>
    public static IReadOnlyList<string> NameCalls { get; } = ["GetHostName", "GetHostEntryForName", "GetNameInfo"];

    /// <summary>Those that change files, read their times, or take a path.</summary>
    public static IReadOnlyList<string> FileCalls { get; } =
    [
        "Open", "PWrite", "PWriteV", "CopyFile", "FTruncate", "FAllocate", "FSync", "Rename", "Unlink", "MkDir",
        "RmDir", "Link", "SymLink", "ChMod", "UTimensat", "Stat", "LStat", "FStat", "OpenDir", "ReadLink",
    ];

    /// <summary>All native functions that the controller may answer, by the assembly that calls them.</summary>
    /// <remarks>Windows has different functions, so its sockets and disks are not simulated.</remarks>
    public static IReadOnlyDictionary<string, IReadOnlyList<string>> NativeCalls { get; } = OperatingSystem.IsWindows()
        ? []
        : new SortedDictionary<string, IReadOnlyList<string>>(StringComparer.Ordinal)
        {
            [CoreLib] = [.. FileCalls, "GetHostName"],
            [Sockets] = SocketCalls,
            [NameResolution] = NameCalls,
            ["System.IO.FileSystem.DriveInfo"] = ["GetSpaceInfoForMountPoint"],
        };

    /// <summary>The clocks on which all others are based, and the hooks that map their readings.</summary>
    public static IReadOnlyList<HookedMethod> Clocks { get; } =
    [
        new("System.DateTime", "get_UtcNow", "WallClock"),
        new(Environment, "get_TickCount64", "TickCount"),
        new(Threading + "TimerQueue", "get_TickCount64", "TickCount")
        {
            Platform = OSPlatform.Windows,
            Versions = Until10,
        },
        new("System.Diagnostics.Stopwatch", "GetTimestamp", "Timestamp"),
    ];

    /// <summary>
    /// Methods whose results differ between processes or machines, and the constants that they return instead: the
    /// seeds of hash codes, and the number of processors, into which loops and queries are partitioned. Only code
    /// that spins is told that there is a single processor, so that it yields at once.
    /// </summary>
    public static IReadOnlyList<(string Type, string Name, long Value)> Constants { get; } =
    [
        ("System.Marvin", "GenerateSeed", 0x5DEECE66D1234567),
        ("System.HashCode", "GenerateGlobalSeed", 0x12345),
        (Environment, "get_ProcessorCount", 4),
        (Environment, "get_IsSingleProcessor", 1),
    ];

    private static HookedMethod RejectedOnWindows(string type, string method, string hook) =>
        new(type, method, hook) { IgnoresAnswer = true, Platform = OSPlatform.Windows };

    private static HookedMethod Finalizable(string type, string[]? parameters = null) =>
        new(type, ".ctor", "CreatedFinalizable", 0) { Parameters = parameters, IgnoresAnswer = true };

    private static HookedMethod NamedMutex(string method, int nameArgument, params string[] parameters) =>
        new(Threading + "Mutex", method, "MutexName", nameArgument)
        {
            Parameters = parameters,
            ReplacesArgument = true,
        };
}
