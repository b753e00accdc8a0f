using dnlib.DotNet;
using dnlib.DotNet.Emit;

namespace Vigil.Sim.RaceFinder;

/// <summary>A shared-memory access of an instruction.</summary>
/// <param name="Use">The access.</param>
/// <param name="Above">The types of the stack values above the accessed object; null if it is not on the stack.</param>
internal sealed record Access(SharedUse Use, List<TypeSig>? Above);

/// <summary>Finds the shared-memory accesses of a method's instructions.</summary>
internal sealed class AccessFinder
{
    private readonly MethodDef _method;
    private readonly CodeOwner _owner;
    private readonly IReadOnlySet<FieldDef> _readOnly;
    private readonly Dictionary<Instruction, Func<string, SharedUse>?> _memory = [];

    /// <param name="method">A method that has not been changed yet.</param>
    /// <param name="owner">Whose code it is.</param>
    /// <param name="readOnly">Fields to treat as read-only.</param>
    public AccessFinder(MethodDef method, CodeOwner owner, IReadOnlySet<FieldDef> readOnly)
    {
        (_method, _owner, _readOnly) = (method, owner, readOnly);

        // Packages have too many accesses to elements, structs and references.
        if (owner >= CodeOwner.Project)
        {
            var addresses = new Addresses(method);
            foreach (var (index, instruction) in method.Body.Instructions.Index())
            {
                _memory[instruction] = SharedMemory.Use(method, addresses, index);
            }
        }
    }

    /// <summary>Returns the accesses of an instruction.</summary>
    /// <param name="instruction">The instruction.</param>
    /// <param name="prefixes">Its prefixes.</param>
    /// <param name="where">Its location in the source.</param>
    public List<Access> Of(Instruction instruction, IReadOnlyList<Code> prefixes, string where)
    {
        if (_memory.GetValueOrDefault(instruction)?.Invoke(where) is { } memory)
        {
            return memory.What == SharedMemory.Element
                ? OnStack(memory, SharedMemory.Above(instruction, _method.Module.CorLibTypes))
                : [new Access(memory, Above: null)];
        }

        var code = instruction.OpCode.Code;
        return instruction.Operand switch
        {
            IField { IsField: true } field => OfField(field, code, prefixes.Contains(Code.Volatile), where),
            IMethod { IsMethod: true } called when code is Code.Call or Code.Callvirt or Code.Newobj =>
                OfCall(instruction, called, prefixes.Contains(Code.Constrained), where),
            _ => [],
        };
    }

    private static List<Access> OnStack(SharedUse? use, List<TypeSig>? above) =>
        use is null || above is null ? [] : [new Access(use, above)];

    /// <summary>The access to a call's argument, or to its receiver if the index is -1.</summary>
    private static List<Access> OnArgument(SharedUse? use, IMethod called, int index) =>
        use is null ? [] : OnStack(use, SignatureTypes.Of(called.MethodSig.Params.Skip(index + 1), called));

    private List<Access> OfField(IField named, Code code, bool isVolatile, string where)
    {
        if (SharedFields.Find(named) is not { } field || _readOnly.Contains(field)
            || !SharedFields.MayBeShared(field, _method)
            || SharedFields.Use(code, field, isVolatile, where) is not { } use)
        {
            return [];
        }

        return field.IsStatic
            ? [new Access(use, Above: null)]
            : OnStack(use, code == Code.Stfld ? SignatureTypes.Of([named.FieldSig.Type], named) : []);
    }

    private List<Access> OfCall(Instruction instruction, IMethod called, bool isConstrained, string where)
    {
        var threadSafe = ThreadSafeCalls.Use(instruction, where);
        List<Access> accesses = threadSafe is null ? [] : [new Access(threadSafe, Above: null)];

        // The receiver of a constrained call is an address. An enumerator needs to know its concurrent collection.
        if (!isConstrained && (threadSafe is null || called.Name == LibraryCalls.GetEnumerator))
        {
            accesses.AddRange(OnArgument(OfReceiver(instruction, called, where), called, index: -1));
        }

        if (_owner == CodeOwner.Infrastructure)
        {
            return accesses;
        }

        if (LibraryCalls.OfEnumerator(called, where) is { } step)
        {
            return [new Access(step, Above: null)];
        }

        for (var i = 0; i < called.MethodSig.Params.Count; i++)
        {
            accesses.AddRange(OnArgument(LibraryCalls.OfArgument(called, i, where), called, i));
        }

        if (accesses.Count == 0 && _owner >= CodeOwner.Project && LibraryCalls.OfOpaqueCall(called, where) is { } call)
        {
            accesses.Add(new Access(call, Above: null));
        }

        return accesses;
    }

    private SharedUse? OfReceiver(Instruction instruction, IMethod called, string where)
    {
        if (SharedFields.OfReferenceCell(called) is { } contents)
        {
            var kind = called.MethodSig.Params.Count == 0 ? UseKind.Read : UseKind.Write;
            return new SharedUse(contents.FullName, "ref.Value", kind, where);
        }

        return DatabaseCalls.Use(instruction, _method, where) ?? LibraryCalls.OfReceiver(called, where);
    }
}
