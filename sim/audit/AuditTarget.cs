namespace Vigil.Sim.Audit;

/// <summary>
/// The servers to audit: either a program that is started anew for each round, or members that are already running.
/// </summary>
internal sealed class AuditTarget
{
    /// <summary>Null when the members are already running.</summary>
    private readonly ServerProgram? _own;
    private readonly IReadOnlyList<string> _urls;
    private readonly string _directory;
    private readonly bool _mayWipe;
    private readonly RoundOptions _options;
    private int _rounds;

    private AuditTarget(
        ServerProgram? own, IReadOnlyList<string> urls, string directory, bool mayWipe, RoundOptions options)
    {
        _own = own;
        _urls = urls;
        _directory = directory;
        _mayWipe = mayWipe;
        _options = options;
    }

    /// <summary>Whether the audit owns the processes and may kill and stop them.</summary>
    public bool IsOurs => _own is not null;

    /// <summary>The number of members if they are already running; 0 when the story determines it.</summary>
    public int Members => _urls.Count;

    /// <summary>The server's name, with its version once it is known.</summary>
    public string Name { get; private set; } = "";

    /// <summary>Creates a target that starts a program.</summary>
    /// <param name="program">The program to start.</param>
    /// <param name="directory">The directory for the members' data and logs; created if it does not exist.</param>
    /// <param name="options">How to judge rounds.</param>
    public static AuditTarget Of(ServerProgram program, string directory, RoundOptions options) =>
        new(program, [], directory, mayWipe: false, options) { Name = program.Name };

    /// <summary>Creates a target of members that are already running.</summary>
    /// <param name="urls">The client URLs.</param>
    /// <param name="mayWipe">Whether existing keys may be deleted.</param>
    /// <param name="options">How to judge rounds.</param>
    public static AuditTarget Of(IReadOnlyList<string> urls, bool mayWipe, RoundOptions options) =>
        new(null, urls, "", mayWipe, options);

    /// <summary>Runs a story once.</summary>
    /// <exception cref="AuditException">
    /// The servers can't be started, or don't support what the story requires.
    /// </exception>
    /// <exception cref="OperationCanceledException">It was stopped; its members and their data are gone.</exception>
    public async Task<RoundResult> RunAsync(AuditPlan story, CancellationToken stop = default)
    {
        stop.ThrowIfCancellationRequested();
        if (_own is not { } program)
        {
            var running = new RunningServers(_urls);
            await using (running)
            {
                // After the first round, all keys in the store were written by the audit.
                await running.PrepareAsync(_mayWipe || _rounds++ > 0).WaitAsync(stop);
                await IdentifyAsync(running).WaitAsync(stop);
                return await Round.RunAsync(story with { Members = _urls.Count }, running, _options, stop);
            }
        }

        var directory = Path.Combine(_directory, $"round-{++_rounds}");
        var members = new FleetOptions(program.WithSettings(story.Settings), story.Members, directory)
        {
            HasPeerProxies = true,
            HasDisks = story.Faults.Any(fault => fault.Kind == AuditFaultKind.FreezeDisk),
        };
        try
        {
            var fleet = await Fleet.StartAsync(members, stop);
            RoundResult result;
            await using (fleet)
            {
                await IdentifyAsync(fleet).WaitAsync(stop);
                var isNotified = program.Settings.ContainsKey(Setting.ProgressMs);
                var options = _options with
                {
                    IsStrict = _options.IsStrict || program.IsVigil,
                    ProgressMs = isNotified ? story.Settings.GetValueOrDefault(Setting.ProgressMs) : 0,
                };
                result = await Round.RunAsync(story, fleet, options, stop);
            }

            var logs = fleet.ReadLogs();
            Directory.Delete(directory, recursive: true);
            return result with { Logs = logs };
        }
        catch (OperationCanceledException)
        {
            Directory.Delete(directory, recursive: true);
            throw;
        }
    }

    /// <summary>Runs a story once, unless it is stopped.</summary>
    /// <returns>Null if it was stopped.</returns>
    /// <exception cref="AuditException">As for <see cref="RunAsync"/>.</exception>
    public async Task<RoundResult?> TryRunAsync(AuditPlan story, CancellationToken stop)
    {
        try
        {
            return await RunAsync(story, stop);
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            return null;
        }
    }

    private async Task IdentifyAsync(AuditServers servers)
    {
        await servers.ProbeAsync(_options.Excluded);
        var versions = (await servers.StatusAsync()).Select(answer => answer?.Version).OfType<string>().Distinct()
            .ToArray();
        if (versions.Length > 1)
        {
            throw new AuditException($"Members have different versions, {string.Join(" and ", versions)}: "
                + "an audit needs members of one version. Specify one program.");
        }

        Name = $"{_own?.Name ?? "a server"} {versions.FirstOrDefault()}".TrimEnd();
    }
}
