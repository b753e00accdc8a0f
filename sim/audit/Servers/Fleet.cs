using Vigil.Seams;
using Vigil.Sim.Audit.Stories;
using Vigil.Sim.Audit.Wires;

namespace Vigil.Sim.Audit.Servers;

/// <summary>
/// Members that run as processes owned by the audit, each with its own directory, and proxies between them.
/// </summary>
internal sealed class Fleet : AuditServers
{
    /// <summary>
    /// How long a member may take to start serving, which is far more than starts and elections need.
    /// </summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(60);

    /// <summary>Longer than a member's request timeout.</summary>
    private static readonly TimeSpan ChangeTimeout = TimeSpan.FromSeconds(15);

    private const int MaxStarts = 3;

    private readonly ServerProgram _program;
    private readonly IReadOnlyDictionary<Setting, int> _settings;
    private readonly MemberProcess[] _processes;
    private readonly MemberPlace[] _places;
    private readonly TcpProxy[] _peers;
    private readonly IEntropy _entropy;
    private readonly List<LoopDisk> _disks = [];
    private int _replaced;

    private Fleet(
        ServerProgram program, IReadOnlyDictionary<Setting, int> settings, string directory, int[] ports, int[] peers,
        IEntropy entropy)
        : base([.. ports.Select(Addresses.Local)])
    {
        _program = program;
        _settings = settings;
        _entropy = entropy;
        var count = ports.Length;
        _peers = [.. Enumerable.Range(0, count).Select(i => Proxy(i, peers[i]))];
        var cluster = string.Join(
            ',', Enumerable.Range(0, count).Select(i => $"{NameOf(i)}=http://{_peers[i].Address}"));
        _places =
        [
            .. Enumerable.Range(0, count).Select(i => new MemberPlace(
                NameOf(i), Path.Combine(directory, NameOf(i)), Addresses.Local(ports[i]), Addresses.Local(peers[i]),
                $"http://{_peers[i].Address}", cluster, "new")),
        ];
        _processes =
        [
            .. _places.Select(place => new MemberProcess(place.Name, Path.Combine(directory, place.Name + ".log"))),
        ];
    }

    /// <summary>Starts all members and waits until they serve requests; on other ports if one is taken.</summary>
    /// <exception cref="AuditException">
    /// A member exits, does not serve in time, or has an unexpected version.
    /// </exception>
    public static async Task<Fleet> StartAsync(
        ServerProgram program, int members, IReadOnlyDictionary<Setting, int> settings, string directory,
        IEntropy entropy, bool hasDisks = false, Func<int>? nextPort = null, CancellationToken stop = default)
    {
        for (var attempt = 1; ; attempt++)
        {
            var fleet = Create(program, members, settings, directory, entropy, nextPort);
            try
            {
                if (hasDisks)
                {
                    await fleet.MountAsync();
                }

                await Task.WhenAll(Enumerable.Range(0, members).Select(fleet.RestartAsync)).WaitAsync(stop);
                return fleet;
            }
            catch (OperationCanceledException)
            {
                await fleet.DisposeAsync();
                throw;
            }
            catch (AuditException failure)
            {
                await fleet.DisposeAsync();

                // Another program may take a port before its member listens.
                if (attempt == MaxStarts || !failure.Message.Contains("in use", StringComparison.Ordinal))
                {
                    throw;
                }

                foreach (var data in fleet._places.Select(static place => place.Data).Where(Directory.Exists))
                {
                    Directory.Delete(data, recursive: true);
                }
            }
        }
    }

    /// <summary>Creates the members without starting them.</summary>
    public static Fleet Create(
        ServerProgram program, int members, IReadOnlyDictionary<Setting, int> settings, string directory,
        IEntropy entropy, Func<int>? nextPort = null)
    {
        nextPort ??= Ports.Next;
        Directory.CreateDirectory(directory);
        int[] ports = [.. Enumerable.Range(0, members).Select(_ => nextPort())];
        int[] peers = [.. Enumerable.Range(0, members).Select(_ => nextPort())];
        return new Fleet(program, settings, directory, ports, peers, entropy);
    }

    /// <summary>The members' processes.</summary>
    public IReadOnlyList<MemberProcess> Processes => _processes;

    /// <inheritdoc/>
    public override LoopDisk? DiskOf(int member) => _disks.ElementAtOrDefault(member);

    /// <summary>Gives each member a disk that can be frozen. Must be called before they are started.</summary>
    /// <exception cref="AuditException">Root privileges or loop devices are missing.</exception>
    public async Task MountAsync()
    {
        foreach (var place in _places)
        {
            _disks.Add(await LoopDisk.MountAsync(place.Data));
        }

        for (var i = 0; i < _places.Length; i++)
        {
            // Not the root of the file system, which contains lost+found.
            _places[i] = _places[i] with { Data = Path.Combine(_places[i].Data, "data") };
        }
    }

    /// <inheritdoc/>
    public override IReadOnlyList<string> Logs => [.. _processes.Select(process => process.Log.Path)];

    /// <summary>Returns the members' logs by file name. Call it after disposal, when the logs are complete.</summary>
    public IReadOnlyDictionary<string, string> ReadLogs() =>
        Logs.ToDictionary(static path => Path.GetFileName(path), File.ReadAllText);

    /// <inheritdoc/>
    public override bool IsUp(int member) => _processes[member].IsUp;

    /// <inheritdoc/>
    public override MemberProcess? ProcessOf(int member) => _processes[member];

    /// <inheritdoc/>
    public override async Task<int> PrintedAsync(int? member, string text)
    {
        Task[] printed = [.. _processes.Where((_, i) => member is null || member == i)
            .Select(process => process.Log.PrintedAsync(text))];
        var first = await Task.WhenAny(printed);
        return member ?? Array.IndexOf(printed, first);
    }

    /// <inheritdoc/>
    public override string? Complaint() =>
        _processes.FirstOrDefault(process => process.EndedBy is not null) is { } ended
        ? $"Member {ended.Name} exited with code {ended.EndedBy}. Its log ends with:\n{ended.Log.LastLines}"
        : null;

    /// <inheritdoc/>
    public override Task KillAsync(int member) => _processes[member].KillAsync();

    /// <inheritdoc/>
    public override async Task RestartAsync(int member)
    {
        var process = _processes[member];
        process.Start(_program.Start(_places[member], _settings));
        var begin = TimeProvider.System.GetTimestamp();
        while (process.IsUp)
        {
            if (process.EndedBy is { } code)
            {
                throw new AuditException($"Member {process.Name} of {_program.Name} exited at startup with code "
                    + $"{code}. Its log, {process.Log.Path}, ends with:\n{process.Log.LastLines}");
            }

            if (await ServesAsync(member))
            {
                return;
            }

            if (TimeProvider.System.GetElapsedTime(begin) > Timeout)
            {
                throw new AuditException($"Member {process.Name} of {_program.Name} does not serve "
                    + $"{Timeout.TotalSeconds} s after it was started. Its log, {process.Log.Path}, ends with:\n"
                    + process.Log.LastLines);
            }

            await Task.Delay(15);
        }
    }

    /// <inheritdoc/>
    public override async Task ReplaceAsync(int member)
    {
        var by = Enumerable.Range(0, Count).First(other => other != member && IsUp(other));
        var list = await Operator(by).ListMembersAsync(CancellationToken.None);
        var old = list.Members.First(one => one.PeerURLs.Contains(_places[member].AdvertisedUrl));
        await ChangeAsync(
            by,
            () => Operator(by).RemoveMemberAsync(old.ID, CancellationToken.None),
            now => now.Members.All(one => one.ID != old.ID));
        await KillAsync(member);
        var place = _places[member];
        await ChangeAsync(
            by,
            () => Operator(by).AddMemberAsync([place.AdvertisedUrl], isLearner: false, CancellationToken.None),
            now => now.Members.Any(one => one.PeerURLs.Contains(place.AdvertisedUrl)));
        _places[member] = place with { Data = $"{place.Data}-{++_replaced}", State = "existing" };
        await RestartAsync(member);
    }

    /// <inheritdoc/>
    public override void ResetPeers(int member)
    {
        _peers[member].Reset(null);
        Array.ForEach(_peers, peer => peer.Reset(NameOf(member)));
    }

    /// <inheritdoc/>
    public override async ValueTask DisposeAsync()
    {
        await base.DisposeAsync();
        foreach (var disk in _disks)
        {
            // A process that is blocked on its disk can't exit.
            await disk.ThawAsync();
        }

        Array.ForEach(_processes, process => process.Dispose());
        foreach (var disk in _disks)
        {
            await disk.DisposeAsync();
        }

        Array.ForEach(_peers, peer => peer.Dispose());
    }

    /// <summary>
    /// Changes the membership. A change without a response may still have been made, which would leave a member half
    /// replaced.
    /// </summary>
    private async Task ChangeAsync(int by, Func<Task> change, Func<Api.MemberListResponse, bool> isMade)
    {
        var begin = TimeProvider.System.GetTimestamp();
        while (true)
        {
            try
            {
                if (isMade(await Operator(by).ListMembersAsync(CancellationToken.None)))
                {
                    return;
                }

                await change();
                return;
            }
            catch (Grpc.Core.RpcException) when (TimeProvider.System.GetElapsedTime(begin) < ChangeTimeout)
            {
                await Task.Delay(100);
            }
        }
    }

    private async Task<bool> ServesAsync(int member)
    {
        try
        {
            return (await Operator(member).GetStatusAsync(CancellationToken.None)).Leader != 0;
        }
        catch (Grpc.Core.RpcException)
        {
            return false;
        }
    }

    private TcpProxy Proxy(int member, int port) => new(
        NameOf(member), new System.Net.IPEndPoint(System.Net.IPAddress.Loopback, port), Links,
        (theirs, ours) => Enumerable.Range(0, Count).FirstOrDefault(
            i => _processes[i].Id is { } id && SocketOwners.Find(theirs.Port, ours.Port, [id]) is not null, -1) is var i
            && i >= 0
            ? NameOf(i)
            : "");
}
