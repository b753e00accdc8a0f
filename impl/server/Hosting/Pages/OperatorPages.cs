using System.Text.Json;
using Microsoft.AspNetCore.WebUtilities;
using Microsoft.Extensions.Primitives;
using Vigil.Replica;
using Vigil.Server.Hosting.Observing;

namespace Vigil.Server.Hosting.Pages;

/// <summary>
/// etcd's pages for operators and their probes: <c>/metrics</c>, <c>/health</c>, <c>/livez</c>, <c>/readyz</c>,
/// <c>/version</c> and <c>/debug/vars</c>. Thread-safe.
/// </summary>
internal sealed class OperatorPages(
    VigilMember host, MetricsPage metrics, HealthCounts health, OutOfMemoryCalls memory)
{
    private const string Life = "/livez";
    private const string Readiness = "/readyz";

    /// <summary>Whether there is a page at a path.</summary>
    public static bool Has(string path) =>
        path is "/metrics" or "/health" or "/version" or "/debug/vars" || ChecksOf(path) is { Count: > 0 };

    /// <summary>Answers a request.</summary>
    /// <param name="method">The HTTP method. For HEAD, only the length of the body is used.</param>
    /// <param name="target">The path and the query.</param>
    /// <param name="left">Cancelled when the client disconnects.</param>
    public async Task<Page> AnswerAsync(string method, string target, CancellationToken left)
    {
        var path = target.Split('?')[0];
        if (!Has(path))
        {
            return Page.Text(404, "The HTTP endpoints are /metrics, /health, /livez, /readyz and /version.\n");
        }

        if (method is not ("GET" or "HEAD"))
        {
            return Page.Text(405, "Method Not Allowed: this endpoint supports only GET and HEAD.\n");
        }

        var member = host.Assembly.Member;
        var query = QueryHelpers.ParseQuery(target[path.Length..]);
        return path switch
        {
            "/metrics" => new Page(200, "text/plain; version=0.0.4", await metrics.ReadAsync(left)),
            "/version" => Page.Json(isFine: true, WriteVersions(member.Identity.EtcdVersion)),
            "/debug/vars" => Page.Json(isFine: true, WriteVariables(member)),
            "/health" => await HealthAsync(new HealthChecks(member, memory), query, left),
            _ => await CheckAsync(new HealthChecks(member, memory), ChecksOf(path), query, left),
        };
    }

    /// <summary>The checks of a page, or the single one that its path names; empty for other paths.</summary>
    private static IReadOnlyList<string> ChecksOf(string path)
    {
        foreach (var (page, checks) in new[] { (Life, HealthChecks.OfLife), (Readiness, HealthChecks.OfReadiness) })
        {
            if (path == page)
            {
                return checks;
            }

            if (checks.FirstOrDefault(check => path == $"{page}/{check}") is { } one)
            {
                return [one];
            }
        }

        return [];
    }

    private static string WriteVersions(string server)
    {
        var cluster = $"{Versions.ClusterOf(server)}.0";
        return JsonSerializer.Serialize(new { etcdserver = server, etcdcluster = cluster, storage = cluster });
    }

    /// <remarks>etcd also lists its command line, which may name secrets, and the statistics of Go's heap.</remarks>
    private static string WriteVariables(LocalMember member)
    {
        var status = member.Cluster.Status;
        return JsonSerializer.Serialize(new Dictionary<string, object>
        {
            ["file_descriptor_limit"] = Http2.OpenFiles.MaxRead() ?? 0,
            ["raft.status"] = new
            {
                id = $"{member.Identity.MemberId:x}",
                term = status.Term,
                commit = status.Committed,
                lead = $"{status.Leader:x}",
                applied = status.Applied,
            },
        });
    }

    private async Task<Page> HealthAsync(
        HealthChecks checks, Dictionary<string, StringValues> query, CancellationToken left)
    {
        var problem = await checks.CheckHealthAsync(
            query.GetValueOrDefault("exclude"), query.GetValueOrDefault("serializable") == "true", left);
        health.Add(problem is null);
        return Page.Json(
            problem is null,
            JsonSerializer.Serialize(new { health = problem is null ? "true" : "false", reason = problem ?? "" }));
    }

    private static async Task<Page> CheckAsync(
        HealthChecks checks,
        IReadOnlyList<string> names,
        Dictionary<string, StringValues> query,
        CancellationToken left)
    {
        var excluded = names.Count > 1 ? query.GetValueOrDefault("exclude") : default;
        var (isFine, lines) = (true, "");
        foreach (var name in names.Where(name => !excluded.Contains(name)))
        {
            var problem = await checks.RunAsync(name, left);
            isFine &= problem is null;
            lines += problem is null ? $"[+]{name} ok\n" : $"[-]{name} failed: {problem}\n";
        }

        return isFine
            ? Page.Text(200, query.ContainsKey("verbose") ? $"{lines}ok\n" : "ok\n")
            : Page.Text(503, lines);
    }
}
