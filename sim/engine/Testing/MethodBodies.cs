using System.Buffers.Binary;
using System.Reflection;
using System.Reflection.Emit;

namespace Vigil.Sim.Engine;

/// <summary>Reads which members the IL of a loaded method uses, without running the method.</summary>
internal static class MethodBodies
{
    private const byte TwoBytePrefix = 0xFE;

    private static readonly Dictionary<short, OpCode> Codes = typeof(OpCodes).GetFields()
        .Select(static field => field.GetValue(null)).OfType<OpCode>().ToDictionary(static code => code.Value);

    /// <summary>Lists the fields and methods in the instructions of a method, in order.</summary>
    public static IEnumerable<MemberInfo> MembersUsedBy(MethodBase method) =>
        InstructionsOf(method).Select(static instruction => instruction.Member).OfType<MemberInfo>();

    /// <summary>Lists the instructions of a method, in order.</summary>
    public static IEnumerable<Instruction> InstructionsOf(MethodBase method)
    {
        var body = method.GetMethodBody()?.GetILAsByteArray() ?? [];
        for (var offset = 0; offset < body.Length;)
        {
            var code = Codes[body[offset] == TwoBytePrefix
                ? BinaryPrimitives.ReadInt16BigEndian(body.AsSpan(offset))
                : body[offset]];
            var operand = offset + code.Size;
            var end = operand + code.OperandType switch
            {
                OperandType.InlineNone => 0,
                OperandType.ShortInlineBrTarget or OperandType.ShortInlineI or OperandType.ShortInlineVar => 1,
                OperandType.InlineVar => 2,
                OperandType.InlineI8 or OperandType.InlineR => 8,
                OperandType.InlineSwitch => 4 * (1 + ReadInt32(body, operand)),
                _ => 4,
            };
            var member = code.OperandType is OperandType.InlineField or OperandType.InlineMethod
                ? Resolve(method, ReadInt32(body, operand))
                : null;
            yield return new Instruction(offset, code, member, code.OperandType switch
            {
                OperandType.ShortInlineBrTarget => end + unchecked((sbyte)body[operand]),
                OperandType.InlineBrTarget => end + ReadInt32(body, operand),
                _ => null,
            });
            offset = end;
        }
    }

    private static int ReadInt32(byte[] body, int offset) =>
        BinaryPrimitives.ReadInt32LittleEndian(body.AsSpan(offset));

    /// <returns>Null if the member's assembly is missing. The method then can't use the member either.</returns>
    private static MemberInfo? Resolve(MethodBase method, int token)
    {
        var methodArguments = method.IsGenericMethod ? method.GetGenericArguments() : null;
        try
        {
            return method.Module.ResolveMember(token, method.DeclaringType?.GetGenericArguments(), methodArguments);
        }
        catch (Exception failure) when (failure is IOException or TypeLoadException or MissingMemberException)
        {
            return null;
        }
    }

    /// <summary>An instruction, with the member that it uses and the offset to which it branches, if any.</summary>
    public readonly record struct Instruction(int Offset, OpCode Code, MemberInfo? Member, int? Target);
}
