using System.Text.RegularExpressions;
using dnlib.DotNet;
using dnlib.DotNet.Emit;

namespace Vigil.Sim.RaceFinder;

/// <summary>Recognizes the calls that may run a command of ADO.NET, and so of everything that is built on it.</summary>
internal static partial class DatabaseCalls
{
    /// <summary>The <see cref="SharedUse.What"/> of all commands.</summary>
    public const string What = "database";

    /// <summary>The name of a command whose text is not known yet.</summary>
    public const string Name = "a command";

    private const int MaxLength = 60;

    /// <summary>The use that an instruction is; null if it is no such call, or one within a driver.</summary>
    public static SharedUse? Use(Instruction instruction, MethodDef caller, string where) =>
        instruction is { OpCode.Code: Code.Callvirt, Operand: IMethod { MethodSig.HasThis: true } called }
        && called.Name.String.Split("Async")[0] is "ExecuteReader" or "ExecuteScalar" or "ExecuteNonQuery"
        && called.DeclaringType.Name.EndsWith("Command")
        && (caller.DeclaringType.DeclaringType ?? caller.DeclaringType).BaseType?.FullName
            != "System.Data.Common.DbCommand"
            ? new SharedUse(What, Name, UseKind.Call, where)
            : null;

    /// <summary>The beginning of a command on one line, without quotes and the columns that it selects.</summary>
    public static string Shorten(string? sql)
    {
        var line = Spaces().Replace($"{sql}".Replace("\"", "", StringComparison.Ordinal), " ");
        var text = Columns().Replace(line, "$1 …$2");
        return text.Length > MaxLength ? $"{text[..MaxLength].Trim()}…" : text.Trim();
    }

    [GeneratedRegex(@"\s+")]
    private static partial Regex Spaces();

    [GeneratedRegex("(SELECT) [^(]*?,.*?( FROM )", RegexOptions.IgnoreCase)]
    private static partial Regex Columns();
}
