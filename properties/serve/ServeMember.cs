using Grpc.Core;
using Vigil.Api;
using Vigil.Cli;
using Vigil.Client;
using Vigil.Sim.Engine;
using Vigil.Sim.Harness;
using Vigil.Sim.Testing;

namespace Vigil.Properties.Serve;

/// <summary>A machine that runs <c>vigil serve</c>, which may end only when it is stopped or its disk fails.</summary>
internal sealed class ServeMember
{
    /// <summary>Longer than a hand-over and the end of running requests may take.</summary>
    private static readonly TimeSpan StopTimeout = TimeSpan.FromSeconds(30);

    private readonly SimWorld _world;
    private readonly MemberFlags _settings;
    private Func<MachineProcess, Task>? _instead;

    public ServeMember(SimWorld world, MemberFlags settings, string name)
    {
        (_world, _settings, Flags) = (world, settings, settings.Of(name));
        Client = settings.Connect(
            [name], new VigilClientOptions { AttemptsMax = 1, RequestTimeout = TimeSpan.FromSeconds(3) });
        Machine = world.Start(
            name, process => (_instead ?? RunAsync)(process), new MachineOptions { Disk = DiskModel.Adversarial });
    }

    public SimMachine Machine { get; }

    public string Name => Machine.Name;

    /// <summary>The flags of its next start.</summary>
    public SortedDictionary<string, string> Flags { get; }

    /// <summary>The test's client of this member alone, which does not retry.</summary>
    public VigilClient Client { get; }

    /// <summary>Runs a command of <c>vigil</c>, and returns its exit code.</summary>
    public static Task<int> VigilAsync(MachineProcess process, params string[] arguments) =>
        process.RunMainAsync(typeof(VigilCommand).Assembly, arguments);

    /// <summary>The answer to a call; null if it fails, as it may during faults.</summary>
    public async Task<T?> TryAsync<T>(Func<VigilClient, Task<T>> call)
        where T : class
    {
        try
        {
            return await call(Client);
        }
        catch (RpcException)
        {
            return null;
        }
    }

    public Task<StatusResponse?> StatusAsync() => TryAsync(static client => client.GetStatusAsync(default));

    /// <summary>Runs <c>vigil serve</c> with its flags, and returns the exit code.</summary>
    public Task<int> ServeAsync(MachineProcess process, params (string Flag, string Value)[] changes)
    {
        var flags = new SortedDictionary<string, string>(Flags, StringComparer.Ordinal);
        Array.ForEach(changes, change => flags[change.Flag] = change.Value);
        if (!_settings.AreVariables)
        {
            return VigilAsync(process, ["serve", .. flags.Select(static one => $"--{one.Key}={one.Value}")]);
        }

        foreach (var (flag, value) in flags)
        {
            Environment.SetEnvironmentVariable($"ETCD_{flag.Replace('-', '_').ToUpperInvariant()}", value);
        }

        return VigilAsync(process, "serve");
    }

    public async Task StopAsync()
    {
        await Task.WhenAny(Machine.StopAsync(), Task.Delay(StopTimeout));
        if (Machine.IsAlive)
        {
            _world.Fail(Law.InTime.Name, $"{Name} still runs {StopTimeout.TotalSeconds} s after SIGTERM.");
        }
    }

    /// <summary>Stops the member, runs something else on its machine, and starts the member again.</summary>
    /// <returns>The exit code of that; null if it had to be killed.</returns>
    public async Task<int?> InterruptAsync(string what, Func<MachineProcess, Task<int>> program)
    {
        await StopAsync();
        _world.Note($"{TraceLine.Fault}{Name} {what}");
        var end = new TaskCompletionSource<int>();
        _instead = async process => end.SetResult(await program(process));
        Machine.Restart();
        await Task.WhenAny(end.Task, Task.Delay(StopTimeout));
        _instead = null;
        Machine.Restart();
        return end.Task.IsCompleted ? await end.Task : null;
    }

    private async Task RunAsync(MachineProcess process)
    {
        var refused = Machine.Disk.Refused;
        var code = await ServeAsync(process);
        var hasDiskFailed = Machine.Disk.Refused > refused || Machine.Disk.Faults.CapacityBytes is not null;
        if (!(code == ExitCodes.Success && Machine.IsStopping) && !(code == ExitCodes.DiskFailed && hasDiskFailed))
        {
            _world.Fail(Law.Available.Name, $"{Name} has exited with {code}.");
        }
    }
}
