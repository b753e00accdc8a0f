using System.Runtime.CompilerServices;
using Vigil.Sim.Engine;

namespace Vigil.Sim.RaceFinder;

/// <summary>
/// The default hash codes of objects. .NET derives them from what the thread did before, and the order of hash tables
/// depends on them. Here they follow from the object's type and the number of earlier hash codes for that type.
/// </summary>
/// <remarks>Called only by the thread that has the turn.</remarks>
internal sealed class HashCodes
{
    /// <summary>
    /// Marks a hash code in the object header, the four bytes before an object, which the runtime also uses for
    /// locks.
    /// </summary>
    private const int IsHashCode = 0x0C000000;

    private const int MaxHashCode = 0x03FFFFFF;

    /// <summary>
    /// The header bits that are 0 while the object has neither a hash code nor a lock; the others are the garbage
    /// collector's.
    /// </summary>
    private const int Used = 0x1FFFFFFF;

    private readonly Dictionary<Type, int> _given = [];

    /// <summary>Whether an object has no hash code yet and is not locked.</summary>
    public static unsafe bool IsFree(object item)
    {
        fixed (byte* fields = &Unsafe.As<Fields>(item).First)
        {
            return (Volatile.Read(ref *HeaderOf(fields)) & Used) == 0;
        }
    }

    /// <summary>
    /// Gives such an object its hash code, or leaves that to .NET if another thread has locked the object meanwhile.
    /// </summary>
    public unsafe int Give(object item)
    {
        var type = item.GetType();
        var count = _given[type] = _given.GetValueOrDefault(type) + 1;
        var name = StepId.Mix(unchecked((uint)$"{type}".GetHashCode()), (ulong)count);
        var code = Math.Max(1, (int)(name & MaxHashCode));

        fixed (byte* fields = &Unsafe.As<Fields>(item).First)
        {
            var header = HeaderOf(fields);
            var before = Volatile.Read(ref *header);
            return (before & Used) == 0
                && Interlocked.CompareExchange(ref *header, before | IsHashCode | code, before) == before
                    ? code
                    : Controller.Passes;
        }
    }

    private static unsafe int* HeaderOf(byte* fields) => (int*)(fields - sizeof(nint) - sizeof(int));

    /// <summary>Any object, viewed as one that begins with this field.</summary>
    private sealed class Fields
    {
        public byte First;
    }
}
