using dnlib.DotNet;
using dnlib.DotNet.Emit;

namespace Vigil.Sim.RaceFinder;

/// <summary>Determines the origin of the addresses that the instructions of a method use.</summary>
internal sealed class Addresses
{
    private readonly MethodDef _method;
    private readonly HashSet<Instruction> _targets;

    public Addresses(MethodDef method)
    {
        _method = method;
        _targets =
        [
            .. method.Body.Instructions.SelectMany(static one => one.Operand switch
            {
                Instruction target => [target],
                Instruction[] targets => targets,
                _ => Array.Empty<Instruction>(),
            }),
        ];
    }

    /// <summary>Whether an address is that of the object whose method this is.</summary>
    /// <param name="place">The index of the instruction that uses the address.</param>
    /// <param name="above">The number of values on the stack above the address.</param>
    public bool IsThis(int place, int above)
    {
        var i = Find(place, above, out _);
        while (i >= 0 && _method.Body.Instructions[i].OpCode.Code == Code.Dup)
        {
            i = Find(i, 0, out _);
        }

        return i >= 0 && _method.Body.Instructions[i].Operand is Parameter { IsHiddenThisParameter: true };
    }

    /// <summary>
    /// Whether an address is that of a variable of the method, or of a field whose use was reported after the last
    /// point at which other threads could run.
    /// </summary>
    /// <param name="place">The index of the instruction that uses the address.</param>
    /// <param name="above">The number of values on the stack above the address.</param>
    public bool IsTold(int place, int above)
    {
        for (var i = Find(place, above, out var isCalled); i >= 0 && !isCalled; i = Find(i, 0, out isCalled))
        {
            var one = _method.Body.Instructions[i];
            switch (one.OpCode.Code)
            {
                case Code.Dup:
                case Code.Ldflda when one.Operand is IField field && IsOfValue(field):
                    continue;
                case Code.Ldloca or Code.Ldarga or Code.Ldsflda or Code.Ldflda:
                    return true;
                case Code.Ldloc when one.Operand is Local local:
                    return !local.Type.IsByRef;
                case Code.Ldarg when one.Operand is Parameter parameter:
                    return parameter.IsHiddenThisParameter
                        ? SharedFields.IsOfStateMachine(_method.DeclaringType)
                        : !parameter.Type.IsByRef;
                case Code.Ldfld when one.Operand is IField field:
                    return !field.FieldSig.Type.IsByRef;
                case Code.Call or Code.Callvirt when one.Operand is IMethod called:
                    return !called.MethodSig.RetType.IsByRef;
                default:
                    return false;
            }
        }

        return false;
    }

    /// <summary>Whether a value is a variable of the method, the address of one, a copy, or a new collection.</summary>
    /// <param name="place">The index of the instruction that uses the value.</param>
    /// <param name="above">The number of values on the stack above it.</param>
    public bool IsLocal(int place, int above)
    {
        var i = Find(place, above, out _, followsOnePath: true);
        return i >= 0 && _method.Body.Instructions[i] is var one && one.OpCode.Code switch
        {
            Code.Ldloca or Code.Ldarga or Code.Newarr or Code.Localloc => true,
            Code.Dup => IsLocal(i, 0),
            Code.Ldflda when one.Operand is IField field =>
                (SharedFields.Find(field) is { } known && SharedFields.IsOfStateMachine(known.DeclaringType))
                || (IsOfValue(field) && IsLocal(i, 0)),
            _ => one.Operand switch
            {
                Local local => local.Type.IsValueType,
                Parameter { IsHiddenThisParameter: true } => _method.IsConstructor,
                Parameter parameter => parameter.Type.IsValueType || parameter.ParamDef?.IsOut == true,
                IField { IsField: true } field => field.FieldSig.Type.IsValueType && one.OpCode.Code != Code.Ldsflda,
                IMethod { IsMethod: true } called => called.MethodSig.RetType.IsValueType
                    || called.DeclaringType.Name == "<PrivateImplementationDetails>",
                _ => false,
            },
        };
    }

    /// <summary>Finds the instruction that has pushed a value; negative if there may be several.</summary>
    /// <param name="place">The index of the instruction that uses the value.</param>
    /// <param name="above">The number of values above it.</param>
    /// <param name="isCalled">Whether there is a call in between, in which other threads may run.</param>
    /// <param name="followsOnePath">True to take the path on which no branch is taken, if there are several.</param>
    private int Find(int place, int above, out bool isCalled, bool followsOnePath = false)
    {
        var all = _method.Body.Instructions;
        isCalled = false;
        for (var i = place - 1; i >= 0 && (followsOnePath || !_targets.Contains(all[i + 1])); i--)
        {
            var flow = all[i].OpCode.FlowControl;
            all[i].CalculateStackUsage(out var pushes, out var pops);
            if (pops < 0 || !(flow is FlowControl.Next or FlowControl.Call or FlowControl.Meta
                || (followsOnePath && flow == FlowControl.Cond_Branch)))
            {
                return -1;
            }

            if (above < pushes)
            {
                return i;
            }

            above += pops - pushes;
            isCalled |= flow == FlowControl.Call;
        }

        return -1;
    }

    /// <summary>Whether a field is part of a struct, whose own location determines who can use it.</summary>
    public static bool IsOfValue(IField field) => field.DeclaringType.ToTypeSig().IsValueType;
}
