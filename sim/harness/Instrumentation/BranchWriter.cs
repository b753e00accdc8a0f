using System.Text;
using System.Text.RegularExpressions;
using dnlib.DotNet;
using dnlib.DotNet.Emit;
using dnlib.DotNet.Pdb;
using dnlib.DotNet.Writer;
using Vigil.Sim.RaceFinder;

namespace Vigil.Sim.Harness;

/// <summary>Writes copies of assemblies that call <see cref="Branches.Reach"/> in each of their branches.</summary>
internal sealed partial class BranchWriter
{
    /// <summary>The line of the instructions that the compiler has added.</summary>
    private const int Hidden = 0xFEEFEE;

    private readonly List<Branch> _branches = [];

    /// <summary>The branches of all copies so far, by their numbers.</summary>
    public IReadOnlyList<Branch> Written => _branches;

    /// <summary>Whether to instrument only the folders <c>Hosting</c>, instead of all others.</summary>
    public bool IsOfHosting { get; init; }

    /// <summary>The class whose method <c>Reach</c> is called.</summary>
    public Type Recorder { get; init; } = typeof(Branches);

    /// <summary>Whether the sweeps run the code of a namespace.</summary>
    public static bool IsSimulated(string space) => !space.Split('.').Contains("Hosting");

    /// <summary>Instruments the next one of <see cref="Branches.Assemblies"/>.</summary>
    /// <param name="path">The path of the assembly, which contains its symbols or has them beside it.</param>
    /// <returns>The copy, with embedded symbols, so that stack traces keep their lines.</returns>
    public byte[] Write(string path)
    {
        using var module = ModuleDefMD.Load(path, new ModuleCreationOptions { TryToLoadPdbFromDisk = true });
        var reach = new Importer(module).Import(Recorder.GetMethod(nameof(Branches.Reach)));
        var first = _branches.Count;
        foreach (var method in module.GetTypes().SelectMany(static type => type.Methods))
        {
            SharedUseWriter.LeaveOutConstants(method.Body?.PdbMethod?.Scope);
            if (FileOf(method) is { } file && IsSimulated(file.Replace('/', '.')) != IsOfHosting)
            {
                Instrument(method, file, reach);
            }
        }

        module.Resources.Add(new EmbeddedResource(
            Branches.Resource, Encoding.UTF8.GetBytes(string.Join('\n', _branches.Skip(first)))));
        module.PdbState?.PdbFileKind = PdbFileKind.EmbeddedPortablePDB;
        var copy = new MemoryStream();
        var options = new ModuleWriterOptions(module) { WritePdb = true };
        CoreLibWriter.LeaveOutNativeCode(module, options);

        // The checks find fields by reflection, which must keep its order.
        options.MetadataOptions.Flags |= MetadataFlags.PreserveRids;
        module.Write(copy, options);
        return copy.ToArray();
    }

    /// <summary>The source of a method; null for generated code, which includes automatic properties.</summary>
    private static string? FileOf(MethodDef method) =>
        method.IsSpecialName
        && method.CustomAttributes.IsDefined("System.Runtime.CompilerServices.CompilerGeneratedAttribute")
            ? null
            : method.Body?.Instructions.Select(static one => one.SequencePoint?.Document.Url).OfType<string>()
                .Select(static url => InRepository().Match(url.Replace('\\', '/')))
                .FirstOrDefault(static match => match.Success)?.Value;

    /// <summary>The member that the author wrote, also for its lambdas and state machines.</summary>
    private static string MemberOf(MethodDef method) =>
        Original().Match($"{method.Name} {method.DeclaringType.Name}") is { Success: true } generated
            ? generated.Groups[1].Value
            : method.Name;

    private static List<List<Instruction>> BlocksOf(CilBody body)
    {
        HashSet<Instruction> starts =
        [
            .. body.ExceptionHandlers.SelectMany(static one => new[] { one.HandlerStart, one.FilterStart }),
            .. body.Instructions.SelectMany(static one => one.Operand switch
            {
                Instruction target => [target],
                IList<Instruction> targets => targets,
                _ => [],
            }),
        ];
        var blocks = new List<List<Instruction>>();
        foreach (var instruction in body.Instructions)
        {
            if (blocks.Count == 0 || starts.Contains(instruction)
                || blocks[^1][^1].OpCode.FlowControl == FlowControl.Cond_Branch)
            {
                blocks.Add([]);
            }

            blocks[^1].Add(instruction);
        }

        return blocks;
    }

    private void Instrument(MethodDef method, string file, IMethod reach)
    {
        var body = method.Body;
        body.SimplifyBranches();
        var blocks = BlocksOf(body);
        body.Instructions.Clear();
        foreach (var block in blocks)
        {
            int[] lines =
                [.. block.Select(static one => one.SequencePoint?.StartLine ?? Hidden).Where(static at => at < Hidden)];

            // The compiler caches delegates in static fields: only the first execution of a process does that.
            if (lines.Length > 0 || !block.Exists(static one => one.OpCode == OpCodes.Stsfld))
            {
                // Jumps and handlers refer to the first instruction, so it is changed instead of being moved.
                var start = block[0];
                block.InsertRange(1, [OpCodes.Call.ToInstruction(reach), new Instruction(start.OpCode, start.Operand)]);
                (start.OpCode, start.Operand) = (OpCodes.Ldc_I4, _branches.Count);
                _branches.Add(new Branch(file, MemberOf(method), [.. lines.Distinct()]));
            }

            block.ForEach(body.Instructions.Add);
        }
    }

    [GeneratedRegex(@"(?<=^|/)impl/(?!.*/impl/).*\.cs$")]
    private static partial Regex InRepository();

    [GeneratedRegex(@"<([^<>]+)>")]
    private static partial Regex Original();
}
