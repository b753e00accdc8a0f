namespace Vigil.Sim.Audit;

/// <summary>A cluster of real processes on this machine. Each member has its own directory and log.</summary>
internal sealed class Fleet : AuditServers
{
    /// <summary>
    /// How long a member may take to start serving, which is far more than starts and elections need.
    /// </summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(60);

    /// <summary>Longer than a member's request timeout.</summary>
    private static readonly TimeSpan ChangeTimeout = TimeSpan.FromSeconds(15);

    private const int MaxStarts = 3;

    private readonly FleetOptions _options;
    private readonly MemberProcess[] _processes;
    private readonly TcpProxy[] _peers;
    private readonly List<LoopDisk> _disks = [];
    private int _replaced;

    private Fleet(FleetOptions options, int[] ports, int[] peerPorts)
        : base([.. ports.Select(Addresses.Local)])
    {
        _options = options;
        _peers = options.HasPeerProxies ? [.. peerPorts.Select((port, i) => Proxy(i, port))] : [];
        string[] peerUrls = [.. peerPorts.Select(Addresses.Local)];
        var advertised = options.HasPeerProxies ? [.. _peers.Select(peer => $"http://{peer.Address}")] : peerUrls;
        var cluster = string.Join(',', advertised.Select((url, i) => $"{NameOf(i)}={url}"));
        _processes = [.. Enumerable.Range(0, Count).Select(i => new MemberProcess(options, PlaceOf(i)))];

        MemberPlace PlaceOf(int i) => new(
            NameOf(i), Path.Combine(options.Directory, NameOf(i)), Urls[i], peerUrls[i], advertised[i], cluster, "new");
    }

    /// <summary>Starts all members and waits until they serve requests; on other ports if one is taken.</summary>
    /// <exception cref="AuditException">
    /// A member exits, does not serve in time, or has an unexpected version.
    /// </exception>
    public static async Task<Fleet> StartAsync(FleetOptions options, CancellationToken stop = default)
    {
        for (var attempt = 1; ; attempt++)
        {
            var fleet = Create(options);
            try
            {
                if (options.HasDisks)
                {
                    await fleet.MountAsync();
                }

                await Task.WhenAll(Enumerable.Range(0, fleet.Count).Select(fleet.RestartAsync)).WaitAsync(stop);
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

                var directories = fleet._processes.Select(static member => member.Place.Data);
                foreach (var data in directories.Where(Directory.Exists))
                {
                    Directory.Delete(data, recursive: true);
                }
            }
        }
    }

    /// <summary>Creates the members without starting them.</summary>
    public static Fleet Create(FleetOptions options)
    {
        Directory.CreateDirectory(options.Directory);
        int[] ports = [.. Enumerable.Range(0, options.Members).Select(_ => options.NextPort())];
        int[] peerPorts = [.. Enumerable.Range(0, options.Members).Select(_ => options.NextPort())];
        return new Fleet(options, ports, peerPorts);
    }

    /// <summary>The members' processes.</summary>
    public IReadOnlyList<MemberProcess> Processes => _processes;

    /// <inheritdoc/>
    public override LoopDisk? DiskOf(int member) => _disks.ElementAtOrDefault(member);

    /// <inheritdoc/>
    public override IReadOnlyList<string> Logs => [.. _processes.Select(process => process.Log.Path)];

    /// <summary>Returns the members' logs by file name. Call it after disposal, when the logs are complete.</summary>
    public IReadOnlyDictionary<string, string> ReadLogs() =>
        Logs.ToDictionary(static path => Path.GetFileName(path), File.ReadAllText);

    /// <inheritdoc/>
    public override bool IsUp(int member) => _processes[member].Current is not null;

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
        process.Start();
        var begin = TimeProvider.System.GetTimestamp();
        while (IsUp(member))
        {
            if (process.EndedBy is { } code)
            {
                throw new AuditException($"Member {process.Name} of {_options.Program.Name} exited at startup with "
                    + $"code {code}. Its log, {process.Log.Path}, ends with:\n{process.Log.LastLines}");
            }

            if (await ServesAsync(member))
            {
                return;
            }

            if (TimeProvider.System.GetElapsedTime(begin) > Timeout)
            {
                throw new AuditException($"Member {process.Name} of {_options.Program.Name} does not serve "
                    + $"{Timeout.TotalSeconds} s after it was started. Its log, {process.Log.Path}, ends with:\n"
                    + process.Log.LastLines);
            }

            await Task.Delay(15);
        }
    }

    /// <inheritdoc/>
    public override async Task ReplaceAsync(int member)
    {
        var place = _processes[member].Place;
        var by = Enumerable.Range(0, Count).First(other => other != member && IsUp(other));
        var list = await Operator(by).ListMembersAsync(CancellationToken.None);
        var old = list.Members.First(one => one.PeerURLs.Contains(place.AdvertisedUrl));
        await ChangeAsync(
            by,
            () => Operator(by).RemoveMemberAsync(old.ID, CancellationToken.None),
            now => now.Members.All(one => one.ID != old.ID));
        await KillAsync(member);
        await ChangeAsync(
            by,
            () => Operator(by).AddMemberAsync([place.AdvertisedUrl], isLearner: false, CancellationToken.None),
            now => now.Members.Any(one => one.PeerURLs.Contains(place.AdvertisedUrl)));
        _processes[member].Place = place with { Data = $"{place.Data}-{++_replaced}", State = "existing" };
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
        if (_options.IsTemporary)
        {
            Directory.Delete(_options.Directory, recursive: true);
        }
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

    /// <summary>Gives each member a disk that can be frozen. Must be called before they are started.</summary>
    /// <exception cref="AuditException">Root privileges or loop devices are missing.</exception>
    private async Task MountAsync()
    {
        foreach (var member in _processes)
        {
            _disks.Add(await LoopDisk.MountAsync(member.Place.Data));

            // Not the root of the file system, which contains lost+found.
            member.Place = member.Place with { Data = Path.Combine(member.Place.Data, "data") };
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
        (theirs, ours) => Array.Find(_processes, source => Owns(source, theirs.Port, ours.Port))?.Name ?? "");

    private static bool Owns(MemberProcess member, int fromPort, int toPort) =>
        member.Current is { } process && SocketOwners.Find(fromPort, toPort, [process.Id]) is not null;
}
