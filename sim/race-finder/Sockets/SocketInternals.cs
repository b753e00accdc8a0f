using System.Collections;
using System.Net;
using System.Net.Sockets;
using System.Reflection;
using System.Runtime.InteropServices;

namespace Vigil.Sim.RaceFinder;

/// <summary>Internals of .NET's sockets that have no public API, and the layout of their native arguments.</summary>
internal static unsafe partial class SocketInternals
{
    private const string Native = "libSystem.Native";

    /// <summary>The events for reading and writing.</summary>
    private const int ReadAndWrite = 3;

    private const BindingFlags Any =
        BindingFlags.Instance | BindingFlags.Static | BindingFlags.Public | BindingFlags.NonPublic;

    private static readonly Type Context = TypeOf("SocketAsyncContext");
    private static readonly MethodInfo SetNonBlocking = MethodOf("SetHandleNonBlocking");
    private static readonly MethodInfo HandleEvents = MethodOf("HandleEvents");

    private static readonly FieldInfo Contexts = TypeOf("SocketAsyncEngine").GetField("s_registeredContexts", Any)
        ?? throw new MissingFieldException("SocketAsyncEngine", "s_registeredContexts");

    private static readonly IDictionary Lookups = typeof(Dns).GetField("s_tasks", Any)?.GetValue(null) as IDictionary
        ?? throw new MissingFieldException(typeof(Dns).FullName, "s_tasks");

    /// <summary>Makes a socket wait for events where the system would block its thread.</summary>
    /// <param name="context">The socket's queue of operations.</param>
    public static int AvoidBlocking(object context)
    {
        SetNonBlocking.Invoke(context, null);
        return 1;
    }

    /// <summary>The queue of operations of a socket that has just been registered for events under a number.</summary>
    public static object? ContextOf(nint number) => (Contexts.GetValue(null) as Array)?.GetValue(number);

    /// <summary>Closes the socket of such a queue, unless it is closed.</summary>
    public static void Close(object? context) =>
        (ThreadPoolInternals.FieldOf(context, "_socket") as SafeHandle)?.Dispose();

    /// <summary>Forgets the pending lookups of names, for which later ones of the same name would wait.</summary>
    public static void ForgetLookups() => Lookups.Clear();

    /// <summary>Returns an action that makes such a queue try its pending operations again.</summary>
    public static Action EventsOf(object? context)
    {
        object[] events = [Enum.ToObject(HandleEvents.GetParameters()[0].ParameterType, ReadAndWrite)];
        return () => HandleEvents.Invoke(context, BindingFlags.DoNotWrapExceptions, null, events, null);
    }

    /// <summary>Creates a socket of the system. It keeps the options, and is never bound or connected.</summary>
    [LibraryImport(Native, EntryPoint = "SystemNative_Socket")]
    public static partial Errno Create(AddressFamily family, SocketType type, ProtocolType protocol, nint* socket);

    /// <summary>Whether a socket of IPv6 also takes IPv4.</summary>
    public static bool IsDualMode(nint socket)
    {
        var (isOnly, size) = (1, sizeof(int));
        return GetOption(socket, SocketOptionLevel.IPv6, SocketOptionName.IPv6Only, &isOnly, &size) == Errno.Success
            && isOnly == 0;
    }

    /// <summary>The bytes of several buffers.</summary>
    public static byte[] Join(Part* parts, int count)
    {
        List<byte> all = [];
        for (var i = 0; i < count; i++)
        {
            all.AddRange(parts[i].Bytes);
        }

        return [.. all];
    }

    /// <summary>Reads a native address.</summary>
    public static IPEndPoint Read(nint address, nint length)
    {
        var native = new SocketAddress(AddressFamily.InterNetworkV6, (int)length);
        new Span<byte>((void*)address, (int)length).CopyTo(native.Buffer.Span);
        return (IPEndPoint)new IPEndPoint(IPAddress.Any, 0).Create(native);
    }

    /// <summary>Writes a native address.</summary>
    /// <param name="endPoint">The address.</param>
    /// <param name="address">The buffer.</param>
    /// <param name="length">Points to the length of the buffer, and receives that of the address.</param>
    public static Errno Write(IPEndPoint endPoint, nint address, nint length)
    {
        var native = endPoint.Serialize();
        var size = Math.Min(*(int*)length, native.Size);
        native.Buffer.Span[..size].CopyTo(new Span<byte>((void*)address, size));
        *(int*)length = size;
        return Errno.Success;
    }

    [LibraryImport(Native, EntryPoint = "SystemNative_GetSockOpt")]
    private static partial Errno GetOption(
        nint socket, SocketOptionLevel level, SocketOptionName name, int* value, int* size);

    private static Type TypeOf(string name) => typeof(Socket).Assembly.GetType($"System.Net.Sockets.{name}")
        ?? throw new MissingMemberException(name);

    private static MethodInfo MethodOf(string name) =>
        Context.GetMethod(name, Any) ?? throw new MissingMethodException(Context.Name, name);

    /// <summary>The buffers of a call that sends or receives several.</summary>
    internal struct Message
    {
        public nint Address;
        public Part* Parts;
        public nint Control;
        public int AddressLength;
        public int PartCount;
        public int ControlLength;
        public SocketFlags Flags;

        public readonly Span<byte> FirstPart => PartCount > 0 ? Parts->Bytes : [];
    }

    /// <summary>One buffer.</summary>
    internal struct Part
    {
        public byte* First;
        public nuint Length;

        public readonly Span<byte> Bytes => new(First, (int)Length);
    }

    /// <summary>A socket that is polled.</summary>
    internal struct Polled
    {
        public int Socket;
        public PollEvents Wanted;
        public PollEvents Happened;
    }

    /// <summary>What a socket is ready for.</summary>
    [Flags]
    internal enum PollEvents : short
    {
        None = 0,
        Read = 1,
        Write = 4,
        Error = 8,
    }
}
