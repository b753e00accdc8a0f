using System.Xml.Linq;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Docs;

/// <summary>The model, the implementation and the simulation's library do not know what is built on them.</summary>
public sealed class ReferenceTests
{
    [Theory]
    [InlineData("model/")]
    [InlineData("impl/", "impl/")]
    [InlineData("impl/core/", "impl/seams/")]
    [InlineData("impl/raft/", "impl/seams/")]
    [InlineData("impl/replica/", "impl/api/", "impl/core/", "impl/raft/", "impl/seams/", "impl/storage/")]
    [InlineData("impl/embedded/", "impl/client/", "impl/replica/", "impl/raft/", "impl/storage/")]
    [InlineData("impl/client/", "impl/api/", "impl/seams/")]
    [InlineData("sim/engine/", "impl/seams/")]
    [InlineData("sim/race-finder/", "impl/seams/", "sim/engine/", "sim/race-finder/hooks/")]
    [InlineData("sim/adapters/", "sim/engine/", "sim/race-finder/")]
    [InlineData("sim/coyote/", "sim/engine/", "sim/race-finder/")]
    [InlineData("sim/harness/", "model/", "impl/", "sim/engine/", "sim/coyote/")]
    [InlineData("sim/etcd/", "model/", "impl/", "sim/engine/", "sim/coyote/", "sim/harness/")]
    [InlineData("sim/audit/", "sim/harness/", "sim/etcd/")]
    [InlineData("sim/model-checker/", "sim/harness/")]
    [InlineData("sim/suites/", "sim/etcd/", "sim/model-checker/")]
    [InlineData("sim/sweeps/", "sim/suites/")]
    [InlineData("sim/", "model/", "impl/", "sim/")]
    public void The_projects_of_a_folder_reference_only_these_folders(string folder, params string[] allowed)
    {
        var projects = Sources.Paths().Where(path =>
            path.StartsWith(folder, StringComparison.Ordinal) && Path.GetExtension(path) == ".csproj").ToList();
        Assert.NotEmpty(projects);
        Assert.Empty(
            from project in projects
            from target in ReferencesOf(project)
            where !allowed.Any(one => target.StartsWith(one, StringComparison.Ordinal))
            select $"{project} references {target}");
    }

    private static IEnumerable<string> ReferencesOf(string project) =>
        from reference in XDocument.Parse(Sources.Read(project)).Descendants("ProjectReference")
        from path in (reference.Attribute("Include")?.Value ?? "").Split(';')
        select Repository.Relative(Path.Combine(Repository.Root, project, "..", path));
}
