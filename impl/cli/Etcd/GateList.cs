namespace Vigil.Cli.Etcd;

/// <summary>Parses etcd 3.6's <c>--feature-gates</c>, a list of settings that had separate flags before.</summary>
internal static class GateList
{
    public const string Flag = "--feature-gates";

    /// <summary>Returns each gate as if it were a flag.</summary>
    /// <param name="given">
    /// The flag, whose value is a list such as <c>InitialCorruptCheck=true,LeaseCheckpoint=false</c>.
    /// </param>
    /// <param name="names">The known flags and gates.</param>
    /// <exception cref="CliException">The list contains a gate that etcd 3.7 does not have.</exception>
    public static IEnumerable<Given> Open(Given given, FlagNames names)
    {
        const StringSplitOptions tidily = StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries;
        foreach (var gate in given.Value.Split(',', tidily))
        {
            var (name, value) = gate.Split('=', 2) is [var first, var second] ? (first, second) : (gate, "true");
            if (name.StartsWith('-') || names.Find(name) is null)
            {
                throw CliException.BadFlag(
                    $"{given.Place}: unknown feature gate {name}; the known gates are"
                    + $" {string.Join(", ", names.All.Where(known => known[0] != '-'))}");
            }

            yield return new Given(name, value, given.Source ?? Flag);
        }
    }
}
