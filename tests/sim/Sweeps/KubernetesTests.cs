using CliWrap;
using k8s;
using k8s.Models;
using Vigil.Sim.Sweeps;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Sim.Sweeps;

/// <summary>
/// The Kubernetes manifests for sweeps, parsed with Kubernetes' own types; each pod's index selects its shard.
/// </summary>
[Trait("Category", "Slow")]
public sealed class KubernetesTests
{
    private const string Folder = "deploy/kubernetes";

    [Fact]
    public void Each_pod_index_of_the_job_runs_a_different_shard()
    {
        var job = Load("sweep.yaml").OfType<V1Job>().Single();
        Assert.Equal("batch/v1", job.ApiVersion);
        Assert.Equal("Indexed", job.Spec.CompletionMode);
        Assert.True(job.Spec.Completions > 1);
        Assert.True(job.Spec.Parallelism <= job.Spec.Completions);
        var container = Assert.Single(job.Spec.Template.Spec.Containers);
        var shards = Assert.Single(container.Env, variable => variable.Name == "SHARDS");
        Assert.Equal($"{job.Spec.Completions}", shards.Value);
        Assert.Equal("OnFailure", job.Spec.Template.Spec.RestartPolicy);
        Assert.True(job.Spec.BackoffLimit >= job.Spec.Completions);
    }

    [Fact]
    public void Shards_and_merge_share_a_volume_that_many_nodes_can_write()
    {
        var sweep = Load("sweep.yaml");
        var claim = sweep.OfType<V1PersistentVolumeClaim>().Single();
        Assert.Equal(["ReadWriteMany"], claim.Spec.AccessModes);
        Assert.True(claim.Spec.Resources.Requests.ContainsKey("storage"));
        var pods = sweep.Concat(Load("merge.yaml")).OfType<V1Job>().Select(job => job.Spec.Template.Spec).ToArray();
        Assert.Equal(2, pods.Length);
        foreach (var pod in pods)
        {
            var volume = Assert.Single(pod.Volumes, volume => volume.PersistentVolumeClaim is not null);
            Assert.Equal(claim.Metadata.Name, volume.PersistentVolumeClaim.ClaimName);
            var container = Assert.Single(pod.Containers);
            var mount = Assert.Single(container.VolumeMounts, mount => mount.Name == volume.Name);
            Assert.Contains(container.Args, argument => argument == mount.MountPath + "/one");
            Assert.True(container.Resources.Requests["cpu"].ToDecimal() >= 1);
            Assert.True(container.Resources.Requests["memory"] is not null);
            Assert.True(pod.SecurityContext.RunAsNonRoot);
        }
    }

    [Fact]
    [Trait("Category", "Tools")]
    public void The_sweep_command_accepts_the_arguments_of_the_pods()
    {
        using var scratch = new SweepScratch();
        var container = Load("sweep.yaml").OfType<V1Job>().Single().Spec.Template.Spec.Containers[0];
        string[] arguments =
            [.. container.Args.Select(argument => argument == "/sweep/one" ? scratch.Folder : argument)];
        var (code, _, errors) = PodOf(3, 16, [.. arguments, "--seconds", "1"]).Run();
        Assert.True(code == 0, errors);
        var part = SweepFile.Read(File.ReadAllBytes(scratch.PathOf("shard-4-of-16.json")));
        Assert.Equal(10_000_000, part.Plan.Executions);
    }

    [Fact]
    [Trait("Category", "Tools")]
    [Trait("Category", "Long")]
    public void A_pod_whose_shard_breaks_a_law_succeeds()
    {
        using var scratch = new SweepScratch();
        var pod = PodOf(0, 1, "--out", scratch.Folder, "-n", "40", "--mutant", "RepeatAfterSync");
        Assert.Equal(0, pod.Run().ExitCode);
        Assert.True(SweepFile.Read(File.ReadAllBytes(scratch.PathOf("shard-1-of-1.json"))).Answer.BrokenCount > 0);
    }

    [Fact]
    [Trait("Category", "Tools")]
    public void A_pod_with_an_invalid_index_fails()
    {
        using var scratch = new SweepScratch();
        Assert.Equal(2, PodOf(4, 4, "--out", scratch.Folder).Run().ExitCode);
    }

    [Fact]
    [Trait("Category", "Tools")]
    public void A_terminated_pod_forwards_the_signal_and_fails()
    {
        using var scratch = new SweepScratch();
        using var process = new ChildProcess(PodOf(0, 1, "--out", scratch.Folder, "-n", "1000000"));
        var file = scratch.PathOf("shard-1-of-1.json");
        process.Await(() => File.Exists(file));
        process.Signal("TERM");
        Assert.Equal(4, process.End().ExitCode);
        Assert.False(SweepFile.Read(File.ReadAllBytes(file)).IsDone);
    }

    private static Command PodOf(int index, int shards, params string[] arguments) =>
        Programs.Of(Tool.PathOf(Tool.Bash), [Path.Combine(Repository.Root, Folder, "shard"), .. arguments])
            .WithVariable("JOB_COMPLETION_INDEX", $"{index}")
            .WithVariable("SHARDS", $"{shards}")
            .WithVariable("VIGIL_SIM", SimProcessRun.Assembly);

    private static string Text(string name) => File.ReadAllText(Path.Combine(Repository.Root, Folder, name));

    private static List<object> Load(string name) => KubernetesYaml.LoadAllFromString(Text(name), strict: true);
}
