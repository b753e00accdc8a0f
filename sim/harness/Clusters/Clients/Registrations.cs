using System.Reflection;
using Vigil.Seams;

namespace Vigil.Sim.Harness;

/// <summary>
/// Counts the callbacks registered with a token. A call must not leave any behind on a long-lived token, since that
/// would leak memory.
/// </summary>
/// <remarks>
/// .NET has no API for this, so private fields are read by reflection. A missing field throws instead of returning 0.
/// </remarks>
internal static class Registrations
{
    private const BindingFlags Private = BindingFlags.Instance | BindingFlags.NonPublic | BindingFlags.Public;

    private static readonly FieldInfo All = FieldOf(typeof(CancellationTokenSource), "_registrations");
    private static readonly FieldInfo First = FieldOf(All.FieldType, "Callbacks");
    private static readonly FieldInfo Next = FieldOf(First.FieldType, "Next");
    private static readonly FieldInfo State = FieldOf(First.FieldType, "CallbackState");

    /// <summary>The number of callbacks, including those of linked tokens.</summary>
    public static int CountOf(CancellationTokenSource source)
    {
        var count = 0;
        var one = All.GetValue(source) is { } all ? First.GetValue(all) : null;
        while (one is not null)
        {
            count += State.GetValue(one) is CancellationTokenSource linked ? 1 + CountOf(linked) : 1;
            one = Next.GetValue(one);
        }

        return count;
    }

    private static FieldInfo FieldOf(Type type, string name) => type.GetField(name, Private)
        ?? throw Invariant.Unreachable($"{type} of this .NET has no field {name}.");
}
