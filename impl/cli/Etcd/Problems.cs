namespace Vigil.Cli.Etcd;

/// <summary>Collects the problems of a configuration, so that the user can fix all of them at once.</summary>
internal sealed class Problems
{
    private readonly List<CliException> _all = [];

    public void Add(CliException problem) => _all.Add(problem);

    /// <summary>Reads one setting. Returns nothing for it if it has a problem.</summary>
    public IReadOnlyList<T> Read<T>(Func<IEnumerable<T>> read)
    {
        try
        {
            return [.. read()];
        }
        catch (CliException problem)
        {
            Add(problem);
            return [];
        }
    }

    /// <exception cref="CliException">There are problems. The message has a line for each of them.</exception>
    public void ThrowIfAny()
    {
        if (_all is [var only])
        {
            throw only;
        }

        if (_all is [var first, ..])
        {
            var lines = _all.Select(static one => $"\n- {one.Message}");
            throw new CliException(
                $"the configuration has {_all.Count} problems:{string.Concat(lines)}",
                _all.Exists(static one => one.ExitCode == ExitCodes.BadFlag) ? ExitCodes.BadFlag : first.ExitCode);
        }
    }
}
