using System.Reflection;
using System.Text.Json.Serialization;
using System.Text.RegularExpressions;
using System.Xml.Linq;
using Vigil.Client;
using Vigil.Client.Merging;
using Vigil.Core;
using Vigil.Embedded;
using Vigil.Server;
using Vigil.Tests.Support;

namespace Vigil.Properties.Threads;

/// <summary>Checks which code ran beside another thread in the searches of this project.</summary>
/// <remarks>A process runs each search only once, so these tests reuse the results of the other tests.</remarks>
[Trait("Size", "Large")]
public sealed partial class CoverageTests
{
    private const BindingFlags AnyField =
        BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Instance | BindingFlags.Static;

    /// <summary>Thread-safe classes that have only read-only fields, whose accesses are not recorded.</summary>
    private static readonly string[] Uncovered =
        ["ClientTls", "ClusterService", "HealthService", "PeerTls", "ProofNumbers", "StoreMemory"];

    private static IEnumerable<MethodInfo> Searches => typeof(CoverageTests).Assembly.GetTypes()
        .SelectMany(static type => type.GetMethods())
        .Where(static method => method.IsDefined(typeof(SimulatedAttribute)));

    /// <summary>Volatile reads and interlocked operations count as locks.</summary>
    [Fact]
    public async Task Each_public_member_and_lock_has_run_beside_another_thread()
    {
        var classes = FindCoreClasses().Select(NameOf).ToHashSet();

        var coverage = await MeasureAsync(Searches.Where(RunsByDefault));

        var places = coverage.SelectMany(static search => search.Places)
            .Where(place => classes.Contains(place.Class) || StartsClientWatch(place))
            .ToLookup(static place => place.Description, static place => place.IsCovered);
        var missing = places.Where(static place => !place.Contains(true)).Select(static place => place.Key).ToList();
        Assert.All(
            [@"^WatchableStore\.Put\(", @"^WatchStream\.Cancel .*a lock", "^WatchHub.*a lock", @"^VigilStore\."],
            pattern => Assert.Contains(places, place => Regex.IsMatch(place.Key, pattern)));
        Assert.True(
            missing.Count == 0,
            $"{missing.Count} of {places.Count} places never ran beside another thread. Declare operations that reach "
            + $"them in properties/threads:\n{string.Join('\n', missing)}");
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task Each_class_that_is_documented_as_thread_safe_has_run_beside_another_thread()
    {
        var documented = Directory.GetDirectories(Path.Combine(Repository.Root, "impl"))
            .SelectMany(static folder => Directory.GetFiles(folder, "*.csproj"))
            .Select(LoadAssembly).SelectMany(FindThreadSafeClasses).Select(NameOf).Except(Uncovered).ToList();

        var coverage = await MeasureAsync(Searches);

        var missing = documented.FindAll(name => coverage.TrueForAll(search => search.CountMembersOf(name) == 0));
        Assert.Contains(nameof(WatchableStore), documented);
        Assert.True(missing.Count == 0, $"Declare operations that reach each class:\n{string.Join('\n', missing)}");
    }

    private static async Task<List<ThreadCoverage>> MeasureAsync(IEnumerable<MethodInfo> searches)
    {
        List<ThreadCoverage> coverage = [];
        foreach (var method in searches)
        {
            var search = TestSearch.RunMarkedAsync(method.ReflectedType!, method.Name, CancellationToken.None);
            var failure = await Record.ExceptionAsync(() => search);
            Assert.True(failure is null, $"The coverage is unknown because {method.Name} fails. Fix that test first.");
            var outcome = await search;
            Assert.True(outcome.IsSearched, outcome.Text);
            coverage.AddRange(outcome.Coverage);
        }

        return coverage;
    }

    private static bool RunsByDefault(MethodInfo search) =>
        !search.CustomAttributes.Concat(search.ReflectedType!.CustomAttributes)
            .Any(static trait => trait.ConstructorArguments is [{ Value: "Category" }, _]);

    /// <summary>The classes of the core, the embedded store, and the watch in the client and the server.</summary>
    private static IEnumerable<Type> FindCoreClasses() => typeof(WatchableStore).Assembly.GetTypes()
        .Concat(typeof(VigilStore).Assembly.GetTypes())
        .Concat(typeof(VigilClient).Assembly.GetTypes().Where(IsOfClientWatch))
        .Concat([typeof(WatchService), typeof(WatchSession), typeof(WatchSender)])
        .Where(static type => !IsNeverShared(type));

    private static bool IsOfClientWatch(Type type) =>
        type.Namespace == typeof(WatchHub).Namespace
        || (type.Namespace == typeof(VigilClient).Namespace && WatchClassName().IsMatch(type.Name));

    private static bool StartsClientWatch(CoveredPlace place) =>
        place.Description.StartsWith($"{nameof(VigilClient)}.{nameof(VigilClient.Watch)}", StringComparison.Ordinal);

    /// <summary>Requests, results, exceptions and converters are immutable, and a policy is not thread-safe.</summary>
    private static bool IsNeverShared(Type type) => type.IsPublic
        && (type.IsValueType || type.GetMethod("<Clone>$") is not null || type.IsAssignableTo(typeof(Exception))
            || type.IsAssignableTo(typeof(ICompactionPolicy)) || type.IsAssignableTo(typeof(JsonConverter))
            || type.Name is nameof(Event) or nameof(KeyValue) or nameof(StoreSnapshot));

    private static string NameOf(Type type) => type.Name.Split('`')[0];

    private static Assembly LoadAssembly(string project) => Assembly.Load(
        XDocument.Load(project).Descendants("AssemblyName").FirstOrDefault()?.Value
        ?? Path.GetFileNameWithoutExtension(project));

    /// <summary>Leaves out interfaces and classes without fields, which have nothing to race on.</summary>
    private static IEnumerable<Type> FindThreadSafeClasses(Assembly assembly)
    {
        var names = XDocument.Load(Path.ChangeExtension(assembly.Location, ".xml")).Descendants("member")
            .Where(static member => ThreadSafe().IsMatch(member.Value))
            .Select(static member => (string?)member.Attribute("name")).ToHashSet();
        return assembly.GetTypes()
            .Where(type => names.Contains($"T:{type.FullName?.Replace('+', '.')}"))
            .Where(static type => type.GetFields(AnyField).Any(static field => !field.IsLiteral));
    }

    [GeneratedRegex(@"(?<!(not|must\s+be)\s+)thread-safe", RegexOptions.IgnoreCase)]
    private static partial Regex ThreadSafe();

    [GeneratedRegex("Watch|Progress|Cursor")]
    private static partial Regex WatchClassName();
}
