using System.Diagnostics.Metrics;
using System.Threading.Channels;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Primitives;
using Vigil.Core;
using Vigil.Embedded;
using Vigil.Embedded.Hosting;
using Vigil.Server.Hosting;
using Vigil.Storage;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Impl.Embedded;

/// <summary>A store works with a host's services, configuration, health checks, logs and metrics.</summary>
public sealed class HostingTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();
    private readonly HostApplicationBuilder _builder = Host.CreateEmptyApplicationBuilder(null);
    private readonly Channel<string?> _events = Channel.CreateUnbounded<string?>();

    public HostingTests()
    {
        _builder.Logging.AddProvider(new EventLog(_events.Writer));
        _builder.Services.AddHealthChecks().AddVigilStore();
    }

    public void Dispose() => _folder.Dispose();

    [Fact(Timeout = Hang.Milliseconds)]
    public async Task A_host_holds_the_directory_from_its_start_to_its_disposal()
    {
        _builder.Services.AddVigilStore(_folder.Path);
        using (var host = await StartAsync())
        {
            var refusal = await Assert.ThrowsAsync<StorageException>(() => VigilStore.OpenAsync(_folder.Path));
            Assert.Equal(StorageError.InUse, refusal.Error);
            await host.Services.GetRequiredService<VigilStore>().PutAsync("k", "v");
        }

        await using var store = await VigilStore.OpenAsync(_folder.Path);
        Assert.Equal("v", await store.GetStringAsync("k"));
    }

    [Fact(Timeout = Hang.Milliseconds)]
    [Trait("Category", "Linux")]
    public async Task A_store_that_stops_is_logged_and_unhealthy()
    {
        var data = Path.Combine(_folder.Path, "data");
        _builder.Services.AddVigilStore(data);
        using var host = await StartAsync();
        var store = host.Services.GetRequiredService<VigilStore>();
        await using var lease = await store.HoldLeaseAsync(TimeSpan.FromDays(1));
        Assert.Equal(HealthStatus.Healthy, await CheckAsync(host));

        Directory.Move(data, $"{data}.old");

        var events = await _events.Reader.ReadAllAsync().Take(3).Order().ToListAsync();
        Assert.Equal(["LeaseLost", "Opened", "Stopped"], events);
        Assert.Equal(HealthStatus.Unhealthy, await CheckAsync(host));
    }

    [Fact(Timeout = Hang.Milliseconds)]
    [Trait("Category", "Slow")]
    public async Task A_remote_store_reloads_and_reports_an_outage()
    {
        var server = await VigilHost.StartForTestAsync();
        await using var store = await VigilStore.ConnectAsync(server.Urls[0]);
        _builder.Configuration.AddVigilStore(store, "");
        _builder.Services.AddVigilStore(store);
        using var host = await StartAsync();
        await ChangeAsync(store, new PutOp("Color", "red"));
        await using var lease = await store.HoldLeaseAsync(TimeSpan.FromSeconds(10));
        Assert.Equal(HealthStatus.Healthy, await CheckAsync(host));

        await server.DisposeAsync();

        await WaitForAsync("LeaseLost");
        Assert.Equal(HealthStatus.Unhealthy, await CheckAsync(host));
        Assert.Equal("red", _builder.Configuration["Color"]);
    }

    [Theory(Timeout = Hang.Milliseconds)]
    [InlineData(Api.AlarmType.Nospace, HealthStatus.Degraded)]
    [InlineData(Api.AlarmType.Corrupt, HealthStatus.Unhealthy)]
    public async Task The_health_check_shows_an_alarm(Api.AlarmType alarm, HealthStatus status)
    {
        await using var server = await VigilHost.StartForTestAsync();
        await using var client = Vigil.Client.Hosting.VigilChannel.Connect(server.Urls[0]);
        _builder.Services.AddVigilStore(_ => VigilStore.ConnectAsync(client));
        await client.AlarmAsync(new() { Action = Api.AlarmRequest.Types.AlarmAction.Activate, Alarm = alarm });
        using var host = await StartAsync();
        Assert.Equal(status, await CheckAsync(host));
    }

    [Fact(Timeout = Hang.Milliseconds)]
    public async Task The_configuration_follows_the_keys_and_outlasts_a_listener_that_throws()
    {
        await using var store = VigilStore.CreateInMemory();
        await store.TxnAsync(new([], [new PutOp("app/Pool/Size", "1"), new PutOp("other", "x")], []));
        var configuration = _builder.Configuration;
        configuration.AddVigilStore(store, "app/");
        _builder.Services.AddVigilStore(store);
        Assert.Equal(("1", null), (configuration["pool:size"], configuration["other"]));
        using var host = await StartAsync();
        using var listener = ChangeToken.OnChange(
            ((IConfiguration)configuration).GetReloadToken, () => configuration.GetValue<int>("Pool:Size"));

        await store.PutAsync("app/Pool/Size", "many");
        await WaitForAsync("SettingsRejected");
        await ChangeAsync(store, new PutOp("app/Pool/Size", "2"), new PutOp("app/pool:size", "3"));
        Assert.Equal("3", configuration["Pool:Size"]);
        await ChangeAsync(store, new DeleteRangeOp("app/pool:size"));
        Assert.Equal("2", configuration["Pool:Size"]);

        await store.DeleteAsync("app/Pool/Size");
        ((IConfigurationRoot)configuration).Reload();
        Assert.Null(configuration["Pool:Size"]);
        await ChangeAsync(store, new PutOp("app/Pool/Size", "4"));
        Assert.Equal("4", configuration["Pool:Size"]);
    }

    [Fact(Timeout = Hang.Milliseconds)]
    public async Task A_setting_that_is_not_text_is_skipped_and_logged_once()
    {
        await using var store = VigilStore.CreateInMemory();
        await store.PutAsync("Color", new byte[] { 0x67, 0xFC });
        _builder.Configuration.AddVigilStore(store, "");
        _builder.Services.AddVigilStore(store);
        using var host = await StartAsync();

        await ChangeAsync(store, new PutOp("Size", "\uFEFF7"), new PutOp("Name", Bytes.Copy([0xE9])));

        Assert.Equal(("7", null), (_builder.Configuration["Size"], _builder.Configuration["Color"]));
        _events.Writer.Complete();
        Assert.Equal(["Opened", "SettingSkipped", "SettingSkipped"], await _events.Reader.ReadAllAsync().ToListAsync());
    }

    [Fact(Timeout = Hang.Milliseconds)]
    public async Task A_second_store_replaces_the_first_with_a_warning()
    {
        await using var store = VigilStore.CreateInMemory();
        _builder.Services.AddVigilStore(_folder.Path).AddVigilStore(store);
        using var host = await StartAsync();
        Assert.Same(store, host.Services.GetRequiredService<VigilStore>());
        await WaitForAsync("StoreReplaced");
    }

    [Fact(Timeout = Hang.Milliseconds)]
    public async Task The_meter_has_the_operations_and_the_state_of_an_open_store()
    {
        _builder.Services.AddVigilStore(_ => Task.FromResult(VigilStore.CreateInMemory()));
        using var host = await StartAsync();
        var (store, seen) = (host.Services.GetRequiredService<VigilStore>(), new List<string>());
        using var listener = Listen(host.Services.GetRequiredService<IMeterFactory>(), seen);

        await store.TxnAsync(new([], [new PutOp("a", "1"), new PutOp("b", "1")], []));
        await store.DeleteAsync("a");
        await Assert.ThrowsAsync<StoreException>(() => store.PutAsync(new PutOp("c", "1") { Lease = 1 }));
        listener.RecordObservableInstruments();

        Assert.Equal(["memory txn", "memory delete", "memory put LeaseNotFound"], seen[..3]);
        Assert.Contains("vigil.store.keys 1", seen);
        Assert.Contains("vigil.store.revision 3", seen);
        await store.DisposeAsync();
        seen.Clear();
        listener.RecordObservableInstruments();
        Assert.Empty(seen);
    }

    private static MeterListener Listen(IMeterFactory meters, List<string> seen)
    {
        var listener = new MeterListener();
        listener.InstrumentPublished = (instrument, _) =>
        {
            if (instrument.Meter.Scope == meters)
            {
                listener.EnableMeasurementEvents(instrument);
            }
        };
        listener.SetMeasurementEventCallback<long>((instrument, value, _, _) => seen.Add($"{instrument.Name} {value}"));
        listener.SetMeasurementEventCallback<double>(
            (_, _, tags, _) => seen.Add(string.Join(' ', tags.ToArray().Select(tag => tag.Value))));
        listener.Start();
        return listener;
    }

    private static async Task<HealthStatus> CheckAsync(IHost host) =>
        (await host.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync()).Entries["vigil"].Status;

    private async Task<IHost> StartAsync()
    {
        var host = _builder.Build();
        await host.StartAsync();
        return host;
    }

    /// <summary>Writes, and waits until the configuration has other values.</summary>
    private async Task ChangeAsync(VigilStore store, params Op[] writes)
    {
        var before = Describe();
        var changed = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        using var listener = ChangeToken.OnChange(
            ((IConfiguration)_builder.Configuration).GetReloadToken,
            () => _ = Describe() != before && changed.TrySetResult());
        await store.TxnAsync(new([], writes, []));
        await changed.Task;

        string Describe() => string.Join(' ', _builder.Configuration.AsEnumerable());
    }

    private Task<bool> WaitForAsync(string name) => _events.Reader.ReadAllAsync().ContainsAsync(name).AsTask();

    /// <summary>Passes on the names of the store's log events.</summary>
    private sealed class EventLog(ChannelWriter<string?> events) : ILoggerProvider, ILogger
    {
        public ILogger CreateLogger(string categoryName) => categoryName == typeof(VigilStore).FullName
            ? this
            : Microsoft.Extensions.Logging.Abstractions.NullLogger.Instance;

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => true;

        public void Log<TState>(
            LogLevel logLevel,
            EventId eventId,
            TState state,
            Exception? exception,
            Func<TState, Exception?, string> formatter) => events.TryWrite(eventId.Name);

        public void Dispose() => events.TryComplete();
    }
}
