using dnlib.DotNet;
using dnlib.DotNet.Emit;

namespace Vigil.Sim.RaceFinder;

/// <summary>A shared-memory access of an instruction.</summary>
/// <param name="Use">The access.</param>
/// <param name="Above">The types of the stack values above the accessed object; null if it is not on the stack.</param>
internal sealed record Access(SharedUse Use, List<TypeSig>? Above)
{
    /// <summary>The variable in which this access saves its object, for later uses of an address.</summary>
    public Local? SavesOwnerIn { get; init; }

    /// <summary>The variable in which an earlier access has saved the object.</summary>
    public Local? SavedOwner { get; init; }
}

/// <summary>Finds the shared-memory accesses of a method's instructions.</summary>
internal sealed class AccessFinder
{
    private readonly MethodDef _method;
    private readonly CodeOwner _owner;
    private readonly IReadOnlySet<FieldDef> _readOnly;
    private readonly Dictionary<Instruction, Func<string, SharedUse>?> _memory = [];

    /// <summary>The parts of a field that are used at once, by the instruction that takes its address.</summary>
    private readonly Dictionary<Instruction, (FieldParts? Parts, Local? Owner)> _addresses = [];

    /// <summary>The uses of addresses before which other threads can run, by the instruction that uses them.</summary>
    private readonly Dictionary<Instruction, (FieldDef Field, FieldParts Parts, Local Owner)> _later = [];

    /// <param name="method">A method that has not been changed yet.</param>
    /// <param name="owner">Whose code it is.</param>
    /// <param name="readOnly">Fields to treat as read-only.</param>
    /// <param name="addressUses">Follows the addresses of fields.</param>
    public AccessFinder(MethodDef method, CodeOwner owner, IReadOnlySet<FieldDef> readOnly, AddressUses addressUses)
    {
        (_method, _owner, _readOnly) = (method, owner, readOnly);
        foreach (var instruction in owner == CodeOwner.Infrastructure ? [] : method.Body.Instructions)
        {
            if (instruction is { OpCode.Code: Code.Ldflda or Code.Ldsflda, Operand: IField named }
                && FindShared(named) is { FieldType: not CModReqdSig } field)
            {
                AddAddress(instruction, field, addressUses.Of(method, instruction));
            }
        }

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
        if (_later.TryGetValue(instruction, out var later))
        {
            var use = SharedFields.UseOfAddress(later.Field, later.Parts, where);
            return [new Access(use, Above: null) { SavedOwner = later.Owner }];
        }

        if (_memory.GetValueOrDefault(instruction)?.Invoke(where) is { } memory)
        {
            return memory.What == SharedMemory.Element
                ? OnStack(memory, SharedMemory.Above(instruction, _method.Module.CorLibTypes))
                : [new Access(memory, Above: null)];
        }

        var code = instruction.OpCode.Code;
        return instruction.Operand switch
        {
            IField { IsField: true } field => OfField(instruction, field, prefixes.Contains(Code.Volatile), where),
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

    private FieldDef? FindShared(IField named) =>
        SharedFields.Find(named) is { } field && !_readOnly.Contains(field) && SharedFields.MayBeShared(field, _method)
            ? field
            : null;

    private void AddAddress(Instruction source, FieldDef field, List<AddressUse> uses)
    {
        Local? owner = null;
        foreach (var use in uses)
        {
            // After a branch, the address can have another source, as in `ref (isLeft ? ref _left : ref _right)`.
            if (use is { IsLater: true, IsAfterBranch: false, Parts: { } parts })
            {
                owner ??= _method.Body.Variables.Add(new Local(_method.Module.CorLibTypes.Object));
                _later[use.Instruction] = (field, parts, owner);
            }
        }

        var atOnce = uses.Where(static use => !use.IsLater).Select(static use => use.Parts);
        _addresses[source] = (FieldParts.Join([.. atOnce]), owner);
    }

    private List<Access> OfField(Instruction instruction, IField named, bool isVolatile, string where)
    {
        var code = instruction.OpCode.Code;
        if (FindShared(named) is not { } field)
        {
            return [];
        }

        if (code is Code.Ldflda or Code.Ldsflda)
        {
            var (parts, owner) = _addresses.GetValueOrDefault(instruction);
            var address = SharedFields.UseOfAddress(field, parts, where);
            return [new Access(address, field.IsStatic ? null : []) { SavesOwnerIn = owner }];
        }

        if (SharedFields.Use(code, field, isVolatile, where) is not { } use)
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
            return new SharedUse(contents.FullName, "ref.Value", kind, where)
            {
                Field = SharedFields.NamesOf(contents),
            };
        }

        return DatabaseCalls.Use(instruction, _method, where) ?? LibraryCalls.OfReceiver(called, where);
    }
}
