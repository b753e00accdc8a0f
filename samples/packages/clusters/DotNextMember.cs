using System.Collections.Immutable;
using System.Text;
using DotNext.IO;
using DotNext.Net.Cluster.Consensus.Raft;
using DotNext.Net.Cluster.Consensus.Raft.Http;
using DotNext.Net.Cluster.Consensus.Raft.StateMachine;
using Microsoft.AspNetCore.Connections;

namespace Vigil.Samples.Packages.Clusters;

/// <summary>A replicated list of words on DotNext's Raft, with its write-ahead log as it is by default.</summary>
internal static class DotNextMember
{
    public static async Task RunAsync(string url, string[] all)
    {
        var builder = WebApplication.CreateSlimBuilder(
        [
            $"--urls={url}", $"--publicEndPoint={url}", "--coldStart=false", "--Logging:LogLevel:Default=Critical",
            "--lowerElectionTimeout=1000", "--upperElectionTimeout=2000",
        ]);
        builder.Services
            .UseInMemoryConfigurationStorage(list => Array.ForEach(all, one => list.Add(new UriEndPoint(new(one)))))
            .UseStateMachine<Words>(new WriteAheadLog.Options { Location = "log" });
        builder.JoinCluster();
        var app = builder.Build();
        await app.RestoreStateAsync<Words>();
        app.UseConsensusProtocolHandler();
        app.MapPut("/words/{word}", static async (string word, IRaftCluster cluster, CancellationToken token) =>
            await cluster.ReplicateAsync(Encoding.UTF8.GetBytes(word), token: token));
        app.MapGet("/words", static async (IRaftCluster cluster, Words words, CancellationToken token) =>
        {
            await cluster.ApplyReadBarrierAsync(ReadBarrierType.Strong, token);
            return string.Join(' ', words.All);
        });
        await app.RunAsync();
    }

    private sealed class Words() : SimpleStateMachine(new DirectoryInfo("snapshots"))
    {
        private const int EntriesPerSnapshot = 8;

        public ImmutableList<string> All { get; private set; } = [];

        protected override async ValueTask RestoreAsync(FileInfo snapshotFile, CancellationToken token) =>
            All = [.. await File.ReadAllLinesAsync(snapshotFile.FullName, token)];

        protected override ValueTask PersistAsync(IAsyncBinaryWriter writer, CancellationToken token) =>
            writer.WriteAsync(Encoding.UTF8.GetBytes(string.Join('\n', All)), lengthFormat: null, token);

        protected override ValueTask<bool> ApplyAsync(LogEntry entry, CancellationToken token)
        {
            if (!entry.IsConfiguration && entry.TryGetPayload(out var word) && word.Length > 0)
            {
                All = All.Add(Encoding.UTF8.GetString(word));
            }

            return new(entry.Index % EntriesPerSnapshot == 0);
        }
    }
}
