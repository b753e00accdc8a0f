using k8s;
using k8s.Models;
using Vigil.Server.Hosting;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Impl.Cli;

/// <summary>
/// The Kubernetes manifest of a cluster, parsed with Kubernetes' own types, and the flags that it gives its members.
/// </summary>
[Trait("Category", "Slow")]
public sealed class MemberPodTests
{
    private static readonly List<object> Manifest = KubernetesYaml.LoadAllFromString(
        File.ReadAllText(Path.Combine(Repository.Root, "deploy/kubernetes/members.yaml")), strict: true);

    private static readonly V1StatefulSet Set = Manifest.OfType<V1StatefulSet>().Single();

    private static readonly V1Container Container = Set.Spec.Template.Spec.Containers.Single();

    [Fact]
    public void The_flags_of_members_are_valid_and_list_all_peers()
    {
        Assert.Equal("serve", Container.Args[0]);
        foreach (var name in Enumerable.Range(0, Set.Spec.Replicas ?? 0).Select(i => $"{Set.Metadata.Name}-{i}"))
        {
            var (options, warnings) = ServeReading.Of(
                string.Join(' ', Container.Args.Skip(1)).Replace("$(POD_NAME)", name, StringComparison.Ordinal));
            Assert.Empty(warnings);
            Assert.Equal(name, options.Name);
            var url = Assert.Single(options.Cluster.AdvertisePeerUrls ?? []);
            Assert.Equal($"https://{name}.{Set.Spec.ServiceName}:2380", url);
            var founders = options.Cluster.InitialCluster?.Split(',') ?? [];
            Assert.Contains($"{name}={url}", founders);
            Assert.Equal(Set.Spec.Replicas, founders.Length);
            Assert.True(options.Tls is { ClientCertAuth: true });
            Assert.True(options.Cluster.Tls is { ClientCertAuth: true });
        }
    }

    [Fact]
    public void Certificates_are_mounted_from_secrets_and_data_are_on_a_volume()
    {
        var (options, _) = ServeReading.Of(string.Join(' ', Container.Args.Skip(1)));
        var secrets = Set.Spec.Template.Spec.Volumes.Where(volume => volume.Secret is not null)
            .ToDictionary(volume => volume.Name, volume => volume.Secret.SecretName);
        foreach (var (tls, secret) in new (TlsOptions?, string)[]
            { (options.Tls, "vigil-clients"), (options.Cluster.Tls, "vigil-members") })
        {
            var mount = Container.VolumeMounts.Single(mount => secrets.GetValueOrDefault(mount.Name) == secret);
            var folder = Path.GetFullPath($"{mount.MountPath}/");
            Assert.Equal(
                ($"{folder}tls.crt", $"{folder}tls.key", $"{folder}ca.crt"),
                (tls?.CertFile, tls?.KeyFile, tls?.TrustedCaFile));
        }

        var claim = Assert.Single(Set.Spec.VolumeClaimTemplates);
        var data = Container.VolumeMounts.Single(mount => mount.Name == claim.Metadata.Name);
        Assert.StartsWith(Path.GetFullPath(data.MountPath), options.DataDir, StringComparison.Ordinal);
    }

    [Fact]
    public void Probes_use_the_port_that_needs_no_certificate()
    {
        var (options, _) = ServeReading.Of(string.Join(' ', Container.Args.Skip(1)));
        var pages = new Uri(Assert.Single(options.Http.ListenMetricsUrls));
        Assert.Equal("http", pages.Scheme);
        Assert.Equal(pages.Port, Container.Ports.Single(port => port.Name == "pages").ContainerPort);
        V1Probe[] probes = [Container.StartupProbe, Container.LivenessProbe, Container.ReadinessProbe];
        Assert.Equal(["/livez", "/livez", "/readyz"], probes.Select(probe => probe.HttpGet.Path));
        Assert.All(probes, probe => Assert.Equal("pages", probe.HttpGet.Port.Value));
    }

    [Fact]
    public void Draining_nodes_keeps_a_majority_running()
    {
        var budget = Manifest.OfType<V1PodDisruptionBudget>().Single().Spec;
        Assert.Equal("1", budget.MaxUnavailable.Value);
        Assert.Equal(Set.Spec.Selector.MatchLabels, budget.Selector.MatchLabels);
        Assert.Equal(Set.Spec.Selector.MatchLabels, Set.Spec.Template.Metadata.Labels);
        var names = Manifest.OfType<V1Service>().Single(service => service.Metadata.Name == Set.Spec.ServiceName);
        Assert.True(names.Spec.PublishNotReadyAddresses);
    }
}
