using System.Reflection;
using System.Reflection.Emit;

namespace Vigil.Sim.RaceFinder;

/// <summary>Resets all thread-static fields of a thread, including those behind <see cref="ThreadLocal{T}"/>.</summary>
/// <remarks>
/// Each thread has an array with the storage of each class. The runtime allocates a missing element on its first use.
/// </remarks>
internal static class ThreadStaticStorage
{
    /// <summary>More than the 48 bytes that the runtime has for primitive fields outside the array.</summary>
    private const int InlineBytes = 64;

    private const BindingFlags NonPublic = BindingFlags.Static | BindingFlags.Instance | BindingFlags.NonPublic;

    private static readonly Func<object?[]> GetArray = CreateGetter();

    /// <summary>Makes the runtime put all further fields into the array. Call this before any test is loaded.</summary>
    public static void FillInlineSpace()
    {
        var type = typeof(object);
        for (var i = 0; i < InlineBytes; i++)
        {
            type = typeof(Filler<>).MakeGenericType(type);
            ThreadPoolInternals.RequireField(type, nameof(Filler<>.Value)).GetValue(null);
        }
    }

    /// <summary>Gives the fields of the calling thread the values that they have on a new thread.</summary>
    public static void Clear() => Array.Clear(GetArray());

    private static Func<object?[]> CreateGetter()
    {
        var getData = typeof(Thread).GetMethod("GetThreadStaticsBase", NonPublic)
            ?? throw new MissingMethodException(nameof(Thread), "GetThreadStaticsBase");
        var getArray = getData.ReturnType.GetElementType()?.GetMethod("get_NonCollectibleTlsArrayData", NonPublic)
            ?? throw new MissingMemberException("ThreadLocalData", "NonCollectibleTlsArrayData");

        // Reflection can't call the methods of a ref struct.
        var getter = new DynamicMethod(nameof(GetArray), typeof(object[]), [], typeof(Thread), skipVisibility: true);
        var code = getter.GetILGenerator();
        code.Emit(OpCodes.Call, getData);
        code.Emit(OpCodes.Call, getArray);
        code.Emit(OpCodes.Ret);
        return getter.CreateDelegate<Func<object?[]>>();
    }

    /// <summary>Each type argument gives a separate field.</summary>
    private static class Filler<T>
    {
#pragma warning disable CS0649 // Only its space matters.
        [ThreadStatic]
        internal static byte Value;
#pragma warning restore CS0649
    }
}
