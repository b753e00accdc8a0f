using System.Collections.Immutable;
using dnlib.DotNet;
using dnlib.DotNet.Emit;

namespace Vigil.Sim.RaceFinder;

/// <summary>What an instruction does with an address.</summary>
/// <param name="Instruction">The instruction.</param>
/// <param name="Parts">What it reads and writes; null if the access is atomic or unknown.</param>
/// <param name="IsLater">Whether other threads can run between the taking of the address and this use.</param>
/// <param name="IsAfterBranch">Whether the address is one alternative of a conditional expression.</param>
internal sealed record AddressUse(Instruction Instruction, FieldParts? Parts, bool IsLater, bool IsAfterBranch = false);

/// <summary>Follows an address to the instructions that use it, also through the methods that receive it.</summary>
/// <remarks>Each reported race must be real, so an address whose use is unclear counts as atomic.</remarks>
internal sealed class AddressUses
{
    /// <summary>The most nested calls that are followed.</summary>
    private const int MaxDepth = 4;

    private readonly Dictionary<(MethodDef, int), FieldParts?> _ofParameters = [];
    private readonly Dictionary<MethodDef, bool> _synchronizes = [];

    /// <summary>Returns the uses of the address that an instruction pushes.</summary>
    public List<AddressUse> Of(MethodDef method, Instruction source) => Follow(method, source, depth: 0);

    private static MethodDef? Resolve(IMethod called) => ((called as MethodSpec)?.Method ?? called).ResolveMethodDef();

    private static bool IsReadOnly(TypeDef type) =>
        type.CustomAttributes.IsDefined("System.Runtime.CompilerServices.IsReadOnlyAttribute");

    private static IEnumerable<Instruction> Successors(IList<Instruction> all, Instruction one)
    {
        var targets = one.Operand as IList<Instruction> ?? (one.Operand is Instruction target ? [target] : []);
        return one.OpCode.FlowControl switch
        {
            FlowControl.Return or FlowControl.Throw => [],
            FlowControl.Branch => targets,
            _ => targets.Concat(all.Skip(all.IndexOf(one) + 1).Take(1)),
        };
    }

    private List<AddressUse> Follow(MethodDef method, Instruction source, int depth, string path = "")
    {
        List<AddressUse> uses = [];
        HashSet<Instruction> seen = [];
        var all = method.Body.Instructions;

        // A stack has the values from the address upward: a path for an address into the field, otherwise null.
        Stack<(Instruction After, ImmutableList<string?> Values, bool IsLater)> open = new([(source, [path], false)]);
        while (open.TryPop(out var state))
        {
            foreach (var one in Successors(all, state.After).Where(seen.Add))
            {
                one.CalculateStackUsage(method.HasReturnType, out var pushes, out var pops);
                var kept = pops < 0 ? 0 : Math.Max(0, state.Values.Count - pops);
                var taken = state.Values.Skip(kept).ToList();
                var pushed = (one.OpCode.Code, taken) switch
                {
                    (Code.Dup, [{ } same]) => same,
                    (Code.Ldflda, [{ } outer]) => FieldParts.PathOf(outer, (IField)one.Operand),
                    _ => null,
                };
                foreach (var (index, value) in taken.Index())
                {
                    if (pushed is null && value is not null && one.OpCode.Code != Code.Pop)
                    {
                        var operand = pops - taken.Count + index;
                        uses.AddRange(UsesBy(method, one, operand, value, state.IsLater, depth));
                    }
                }

                var values = state.Values.GetRange(0, kept).AddRange(Enumerable.Repeat(pushed, pushes));
                if (values.Exists(static value => value is not null))
                {
                    var calls = one.OpCode.FlowControl == FlowControl.Call;
                    open.Push((one, values, state.IsLater || calls));
                }
            }
        }

        // One alternative of a conditional expression ends with a jump, and the other ends before that jump's target.
        var next = all.ElementAtOrDefault(all.IndexOf(source) + 1);
        var isAlternative = next?.OpCode.FlowControl == FlowControl.Branch || all.Any(one => one.Operand == next);
        return isAlternative ? uses.ConvertAll(static use => use with { IsAfterBranch = true }) : uses;
    }

    /// <summary>Classifies an instruction that takes an address as its operand with a number from 0.</summary>
    private IEnumerable<AddressUse> UsesBy(
        MethodDef method, Instruction one, int operand, string path, bool isLater, int depth)
    {
        var (all, variables) = (method.Body.Instructions, method.Body.Variables);
        if (one.IsStloc() && one.GetLocal(variables) is { Type.IsByRef: true } local
            && all.Count(other => other.IsStloc() && other.GetLocal(variables) == local) == 1)
        {
            return all.Where(other => other.IsLdloc() && other.GetLocal(variables) == local)
                .SelectMany(load => Follow(method, load, depth, path))
                .Select(static use => use with { IsLater = true });
        }

        var isVolatile = all.ElementAtOrDefault(all.IndexOf(one) - 1)?.OpCode.Code == Code.Volatile;
        var parts = (one.OpCode.Code, operand) switch
        {
            _ when isVolatile => null,
            (Code.Ldobj or (>= Code.Ldind_I1 and <= Code.Ldind_Ref), 0) => FieldParts.Read(path),
            (Code.Initobj or Code.Stobj or Code.Stind_I or (>= Code.Stind_Ref and <= Code.Stind_R8), 0) =>
                FieldParts.Write(path),
            (Code.Ldfld, 0) => FieldParts.Read(FieldParts.PathOf(path, (IField)one.Operand)),
            (Code.Stfld, 0) => FieldParts.Write(FieldParts.PathOf(path, (IField)one.Operand)),
            (Code.Call or Code.Callvirt, _) => OfArgument((IMethod)one.Operand, operand, depth)?.Within(path),
            _ => null,
        };
        return [new AddressUse(one, parts, isLater)];
    }

    /// <summary>What a method does with the address in an argument. The receiver is the argument 0.</summary>
    private FieldParts? OfArgument(IMethod called, int argument, int depth)
    {
        if (Resolve(called) is not { } method || argument >= method.Parameters.Count)
        {
            return null;
        }

        if (_ofParameters.TryAdd((method, argument), null))
        {
            _ofParameters[(method, argument)] = OfParameter(method, method.Parameters[argument], depth);
        }

        return _ofParameters[(method, argument)];
    }

    private FieldParts? OfParameter(MethodDef method, Parameter parameter, int depth)
    {
        // A struct that can't change, such as a cancellation token, is only read by its methods.
        if (parameter.IsHiddenThisParameter
            && (IsReadOnly(method.DeclaringType) || method.DeclaringType.FullName is "System.Object" or "System.Enum"))
        {
            return FieldParts.Read("");
        }

        if (depth == MaxDepth || !method.HasBody || IsConcurrent(method) || CallsSynchronization(method, depth))
        {
            return null;
        }

        var uses = method.Body.Instructions
            .Where(one => one.IsLdarg() && one.GetParameter(method.Parameters) == parameter)
            .SelectMany(load => Follow(method, load, depth + 1));
        return FieldParts.Join([.. uses.Select(static use => use.Parts)]);
    }

    private static bool IsConcurrent(MethodDef method) => method.DeclaringType is var type
        && (type.IsDelegate || type.FullName.StartsWith("System.Threading.", StringComparison.Ordinal)
            || type.FullName.StartsWith("System.Collections.Concurrent.", StringComparison.Ordinal));

    /// <summary>Whether a method may wait for another thread before it uses its argument, as at a lock.</summary>
    private bool CallsSynchronization(MethodDef method, int depth)
    {
        if (_synchronizes.TryAdd(method, true))
        {
            _synchronizes[method] = method.Body.Instructions
                .Where(static one => one.OpCode.FlowControl == FlowControl.Call)
                .Any(one => one.Operand is not IMethod called || Resolve(called) is not { } other || MayWait(other));
        }

        return _synchronizes[method];

        bool MayWait(MethodDef other) => IsConcurrent(other)
            || (!other.DeclaringType.FullName.StartsWith("System.", StringComparison.Ordinal)
                && (other.IsVirtual || !other.HasBody || depth == MaxDepth || CallsSynchronization(other, depth + 1)));
    }
}
