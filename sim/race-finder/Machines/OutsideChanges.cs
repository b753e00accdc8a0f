namespace Vigil.Sim.RaceFinder;

/// <summary>Reports the changes that machines make outside their disks, which reach the developer's files.</summary>
/// <remarks>Called only by the thread that has the turn.</remarks>
internal static class OutsideChanges
{
    /// <summary>The number of paths that are listed. Random names would add a path in each execution.</summary>
    private const int MaxPaths = 10;

    private static readonly HashSet<string> Reported = new(StringComparer.Ordinal);

    /// <summary>Reports a call, unless it is known to change nothing.</summary>
    /// <param name="machine">The name of the calling machine.</param>
    /// <param name="call">The call.</param>
    /// <param name="path">Its path outside the machine's disk.</param>
    public static void Report(string machine, FileCall call, string path)
    {
        var verb = call.Name switch
        {
            "Open" when !path.StartsWith("/dev/", StringComparison.Ordinal) => "writes",
            "Unlink" or "RmDir" when Path.Exists(path) => "deletes",
            "MkDir" or "Link" or "SymLink" when !Path.Exists(path) => "creates",
            "Rename" or "ChMod" or "UTimensat" => "changes",

            // The other calls use a file whose opening was reported.
            _ => null,
        };
        if (verb is not null)
        {
            Report(machine, verb, path);
        }
    }

    /// <summary>Reports the first change of a path.</summary>
    /// <param name="machine">The name of the calling machine.</param>
    /// <param name="verb">What the machine does, such as "writes".</param>
    /// <param name="path">The path outside the machine's disk.</param>
    public static void Report(string machine, string verb, string path)
    {
        if (Reported.Contains(path))
        {
            return;
        }

        ControlledThreads.Note(Reported.Count < MaxPaths && Reported.Add(path)
            ? $"{machine} {verb} the real path {path}; add the path to MachineOptions.Mounts"
            : "machines change more real paths");
    }
}
