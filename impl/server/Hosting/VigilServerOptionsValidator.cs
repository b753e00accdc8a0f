using System.Runtime.CompilerServices;
using Microsoft.Extensions.Options;

namespace Vigil.Server.Hosting;

/// <summary>Validates the documented limits of the options when the host starts.</summary>
internal sealed class VigilServerOptionsValidator : IValidateOptions<VigilServerOptions>
{
    public ValidateOptionsResult Validate(string? name, VigilServerOptions options)
    {
        var checks = new Checks();
        checks.HasStorage(options);
        checks.AtLeast(1, options.Name.Length);
        checks.AtLeast(1, options.Store.TxnOpsMax);
        checks.AtLeast(1, options.Store.BufferEventsMax);
        checks.AtLeast(1, options.Store.BufferBytesMax);
        checks.AtLeast(1, options.Store.BuffersBytesMax);
        checks.AtLeast(1, options.Store.BatchEventsMax);
        checks.AtLeast(1, options.Store.SyncRevisionsMax);
        checks.AtLeast(1, options.Store.ScrubRevisionsMax);
        checks.AtLeast(1, options.Limits.RequestBytesMax);
        checks.AtLeast(1, options.Limits.KeyBytesMax);
        checks.AtLeast(0, options.Limits.ValueBytesMax);
        checks.AtLeast(1, options.Limits.ProgressInterval.Ticks);
        checks.AtLeast(1, options.Limits.WatchStreamsMax);
        checks.AtLeast(1, options.Limits.WatchesPerStreamMax);
        checks.AtLeast(1, options.Limits.UnreadAnswersMax);
        checks.AtLeast(1, options.Cluster.SnapshotAfterBytes);
        checks.AtLeast(1, options.Cluster.SnapshotAfterEntries ?? 1);
        checks.AtLeast(0, options.Cluster.KeepEntries);
        checks.AtLeast(0, options.Cluster.CorruptCheckInterval.Ticks);
        checks.AtLeast(1, options.Http.StreamsPerConnectionMax);
        checks.AtLeast(1, options.Observing.AuditLogBytesMax);
        checks.AtLeast(0, options.Observing.AuditLogFilesMax);
        checks.AtLeast(0, options.Observing.SlowCall.Ticks);
        checks.AtLeast(0, options.Observing.SlowApply.Ticks);
        checks.AtLeast(1, options.Tls?.SelfSignedYears ?? 1);
        checks.AtLeast(1, options.Cluster.Tls?.SelfSignedYears ?? 1);
        checks.IsEtcds(options.EtcdVersion);
        checks.AtLeast(1, options.Auth.TokenTtl.Ticks);
        checks.AtLeast(1, options.Auth.Jwt?.Ttl.Ticks ?? 1);
        checks.Add(FindIgnoredTokenSetting(options.Auth));
        checks.Add(FindOpenPeers(options.Cluster));
        return checks.Result;
    }

    private static string? FindIgnoredTokenSetting(AuthOptions auth) => auth.Jwt switch
    {
        { } jwt when auth.TokenTtl != new AuthOptions().TokenTtl && auth.TokenTtl != jwt.Ttl =>
            "--auth-token-ttl has no effect on signed tokens: omit it, and set ttl= in --auth-token",
        { PublicKeyFile: not null, SignMethod: ['H', 'S', ..] method } =>
            $"--auth-token has pub-key, but {method} uses only the shared secret in priv-key: omit pub-key",
        _ => null,
    };

    /// <remarks>An advertised URL counts too, because a proxy can forward it to a loopback address.</remarks>
    private static string? FindOpenPeers(ClusterOptions cluster) => cluster.ListenPeerUrls
        .Concat(cluster.AdvertisePeerUrls ?? [])
        .Where(static url => Uri.TryCreate(url, UriKind.Absolute, out var uri)
            && uri is { Scheme: "http" or "https", IsLoopback: false })
        .Select(cluster.FindOpenPeers)
        .FirstOrDefault();

    private sealed class Checks
    {
        private readonly List<string> _failures = [];

        public ValidateOptionsResult Result =>
            _failures.Count == 0 ? ValidateOptionsResult.Success : ValidateOptionsResult.Fail(_failures);

        public void HasStorage(VigilServerOptions options)
        {
            const string Options = nameof(VigilServerOptions);
            var isClustered = options.Cluster is { InitialCluster: not null } or { AdvertisePeerUrls: not null }
                or { InitialClusterState: InitialClusterState.Existing } or { ForceNewCluster: true };
            Add(options switch
            {
                { InMemory: false, DataDir: null or "" } =>
                    $"{Options}.DataDir is not set: specify a directory, or set InMemory to keep the data only until"
                    + " the server stops.",
                { InMemory: true, DataDir: not null } => $"{Options} has both DataDir and InMemory: set only one.",
                { InMemory: true } when isClustered =>
                    $"{Options}.Cluster describes a cluster, whose members need a disk: set DataDir instead of"
                    + " InMemory.",
                _ => null,
            });
        }

        public void Add(string? failure)
        {
            if (failure is not null)
            {
                _failures.Add(failure);
            }
        }

        public void IsEtcds(string version)
        {
            if (!Version.TryParse(version, out var read)
                || read is not { Major: 3, Minor: >= 4, Build: >= 0, Revision: < 0 })
            {
                _failures.Add(
                    $"{nameof(VigilServerOptions)}.EtcdVersion is {version}: specify etcd version 3.4.0 or later, such"
                    + " as 3.6.0.");
            }
        }

        public void AtLeast(long least, long value, [CallerArgumentExpression(nameof(value))] string option = "")
        {
            if (value < least)
            {
                var name = option.Replace("options.", $"{nameof(VigilServerOptions)}.", StringComparison.Ordinal);
                _failures.Add($"{name} must be at least {least}, but is {value}.");
            }
        }
    }
}
