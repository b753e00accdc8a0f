using System.Globalization;
using System.Text.RegularExpressions;
using FsCheck;
using FsCheck.Fluent;
using Vigil.Sim.Coyote;
using Vigil.Sim.Engine;
using Vigil.Sim.FsCheck;
using Vigil.Sim.Testing;
using Xunit;
using Xunit.Abstractions;
using Xunit.Sdk;
using TemporaryFolder = Vigil.Tests.Support.TemporaryFolder;

namespace Vigil.Tests.Sim.Testing;

/// <summary>The seed and the schedule file of a failed property each reproduce its input and its schedule.</summary>
[Trait("Category", "Slow")]
public sealed partial class SeededPropertyTests(ITestOutputHelper output) : IDisposable
{
    private static readonly SimulationOptions Few = new() { Executions = 10 };

    private readonly TemporaryFolder _folder = new();
    private readonly Subject _subject = new();

    private TestSettings Defaults => new("", "", _folder.Path);

    private TestSettings FromFile =>
        Defaults with { Schedule = Assert.Single(Directory.GetFiles(_folder.Path, "*.json")) };

    /// <inheritdoc/>
    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData(nameof(Examples.No_update_is_lost))]
    [InlineData(nameof(Examples.ForAll))]
    [InlineData(nameof(Examples.UnderCoyoteAsync))]
    [InlineData(nameof(Examples.TwoChecksAndADisposable))]
    public async Task A_failure_has_one_seed_one_schedule_and_one_page(string name)
    {
        var failure = await FailAsync(name, Defaults with { Seed = "42" });
        Assert.StartsWith("BROKEN    An update is lost.", failure, StringComparison.Ordinal);
        Assert.Equal(["0x2a", "0x2a"], Seeds().Matches(failure).Select(static match => match.Value));
        var files = Directory.GetFiles(_folder.Path).Except(Directory.GetFiles(_folder.Path, "*-original.txt"));
        Assert.Equal([".html", ".json"], files.Select(Path.GetExtension).Order());
        Assert.All(files, file => Assert.Contains(file, failure, StringComparison.Ordinal));

        Assert.Equal(failure, await FailAsync(name, Defaults with { Seed = "0x2a" }));
        Assert.Equal(ShrunkLine().Replace(failure, ""), ShrunkLine().Replace(await FailAsync(name, FromFile), ""));
    }

    [Fact]
    public async Task A_replay_after_a_fix_runs_the_recorded_input_and_passes()
    {
        await FailAsync(nameof(Examples.ForAll), Defaults);
        var recorded = SimulationSchedule.Read(await File.ReadAllTextAsync(FromFile.Schedule)).Input!;
        Assert.True(recorded.FailedChecks.Count > 1, "The input must have been shrunk.");
        _subject.IsFixed = true;
        _subject.Seen.Clear();
        Assert.Null(await RunAsync(nameof(Examples.ForAll), FromFile));
        Assert.Contains(recorded.Text, _subject.Seen);
    }

    [Fact]
    public async Task A_replay_fails_if_the_generator_has_changed()
    {
        await FailAsync(nameof(Examples.ForAll), Defaults);
        (_subject.IsFixed, _subject.FirstKey) = (true, 10);
        Assert.Matches("no longer reaches the recorded input", await FailAsync(nameof(Examples.ForAll), FromFile));
    }

    [Fact]
    public async Task Only_the_final_input_is_described()
    {
        Assert.Equal("5 is too large.", await FailAsync(nameof(Examples.Described), Defaults));
        Assert.Equal(["5"], _subject.Seen);
    }

    [Fact]
    public async Task An_error_in_the_description_keeps_the_failure() => Assert.Matches(
        "(?s)^BROKEN.*input +5\nreplay .*error +Describing the failure failed",
        await FailAsync(nameof(Examples.BadlyDescribed), Defaults));

    [Fact]
    public async Task The_original_input_is_in_a_file()
    {
        var run = new SeededRun(typeof(Examples).GetMethod(nameof(Examples.Plain))!, Defaults);
        var (text, _) = await run.RunAsync([_subject], new TestOutputHelper());

        var file = Assert.Single(Directory.GetFiles(_folder.Path, "*.txt"));
        Assert.EndsWith($"original  {file}\n", text, StringComparison.Ordinal);
        Assert.Equal(_subject.Seen.First(IsTooLarge), await File.ReadAllTextAsync(file));
    }

    [Fact]
    public async Task A_failure_outside_Check_replays_from_its_original_input()
    {
        var failure = await FailAsync(nameof(Examples.Plain), Defaults);
        Assert.Contains($"VIGIL_TEST_SCHEDULE={FromFile.Schedule}", failure, StringComparison.Ordinal);
        var passed = _subject.Seen.FindIndex(IsTooLarge);
        Assert.True(passed > 0, "The search must have passed some inputs.");
        var shrinking = _subject.Seen[passed..];
        _subject.Seen.Clear();

        Assert.Equal(failure, await FailAsync(nameof(Examples.Plain), FromFile));
        Assert.Equal(shrinking, _subject.Seen);
    }

    [Theory]
    [InlineData(nameof(Examples.InCases))]
    [InlineData(nameof(Examples.InCasesThatThrow))]
    public async Task A_replay_runs_only_the_shrunk_case_and_passes_after_a_fix(string name)
    {
        Assert.Contains("input     50\n", await FailAsync(name, Defaults), StringComparison.Ordinal);
        Assert.True(_subject.Seen.Count(IsTooLarge) > 1, "The input must have been shrunk.");
        _subject.Seen.Clear();

        Assert.Matches("(?s)^BROKEN [^\n]*50 is too large.*input +50\n", await FailAsync(name, FromFile));
        Assert.Equal(["50"], _subject.Seen);

        _subject.IsFixed = true;
        Assert.Null(await RunAsync(name, FromFile));
    }

    [Fact]
    public async Task A_missed_share_fails_the_property() =>
        Assert.Matches("'zero'. At least 50%", await FailAsync(nameof(Examples.RarelyZero), Defaults));

    [Fact]
    public void An_input_is_printed_with_the_collections_in_its_records() => Assert.Equal(
        """(Order { Keys = [1, 2], Name = "a" }, null)""", InputText.Of((new Order([1, 2], "a"), (object?)null)));

    [SeededProperty(MaxTest = 2)]
    public void A_property_can_write_output(int number) => output.WriteLine($"{number}");

    [Fact]
    public void An_unseeded_property_gets_advice_instead_of_commands()
    {
        var property = Prop.ForAll<byte[]>(keys =>
        {
            Simulation.Check(world => IncrementAsync(world, keys), Few, "A_test", Defaults);
        });
        var failure = Assert.Throws<Exception>(() => Check.One(Config.QuickThrowOnFailure.WithReplay(1, 3), property));
        Assert.Contains("Use [SeededProperty]", failure.Message, StringComparison.Ordinal);
        Assert.DoesNotContain("dotnet test", failure.Message, StringComparison.Ordinal);
        Assert.Equal(".html", Path.GetExtension(Assert.Single(Directory.GetFiles(_folder.Path))));
    }

    [Fact]
    public void Each_input_of_an_unseeded_property_gets_its_own_schedules()
    {
        HashSet<int> drawn = [];
        var property = Prop.ForAll<int>(_ =>
        {
            Simulation.Check(world => Task.FromResult(drawn.Add(world.Choose("n", 1 << 20))), Few, "A_test", Defaults);
        });

        Check.One(Config.QuickThrowOnFailure.WithMaxTest(20).WithQuietOnSuccess(true), property);

        Assert.InRange(drawn.Count, 100, 200);
    }

    private static bool IsTooLarge(string number) => int.Parse(number, CultureInfo.InvariantCulture) >= 50;

    private static async Task IncrementAsync(SimWorld world, byte[] keys, bool isAtomic = false)
    {
        var counts = new int[2];
        await Task.WhenAll(keys.Select((key, i) => world.Start($"writer-{i}", async process =>
        {
            await process.Delay(TimeSpan.FromSeconds(process.Next("wait", 2)));
            var seen = counts[key % 2];
            await Task.Yield();
            counts[key % 2] = (isAtomic ? counts[key % 2] : seen) + 1;
        }).Completion));
        world.Check(counts.Sum() == keys.Length, "An update is lost.");
    }

    private async Task<string> FailAsync(string name, TestSettings settings) =>
        Assert.IsType<string>(await RunAsync(name, settings));

    private async Task<string?> RunAsync(string name, TestSettings settings)
    {
        var run = new SeededRun(typeof(Examples).GetMethod(name)!, settings);
        return (await run.RunAsync([_subject], new TestOutputHelper())).Failure;
    }

    [GeneratedRegex(@"\b0x[0-9a-f]+\b")]
    private static partial Regex Seeds();

    [GeneratedRegex("shrunk .*")]
    private static partial Regex ShrunkLine();

    private sealed record Order(int[] Keys, string Name);

    private sealed class Subject
    {
        public bool IsFixed { get; set; }

        public int FirstKey { get; set; }

        public List<string> Seen { get; } = [];
    }

#pragma warning disable xUnit1000 // These properties fail on purpose, so xunit must not discover them.
    private sealed class Examples(Subject subject)
#pragma warning restore xUnit1000
    {
        [SeededProperty]
        public static void No_update_is_lost(byte[] keys) =>
            Simulation.Check(world => IncrementAsync(world, keys), new() { Executions = 20 });

        [SeededProperty]
        public static async Task UnderCoyoteAsync(byte[] keys)
        {
            await Task.Yield();
            CoyoteSimulation.Check(world => IncrementAsync(world, keys), Few);
        }

        [SeededProperty]
        public static void TwoChecksAndADisposable(byte[] keys)
        {
            using var stream = new MemoryStream(keys);
            Assert.NotNull(Simulation.Check(world => IncrementAsync(world, keys, isAtomic: true), Few));
            Simulation.Check(world => IncrementAsync(world, stream.CanRead ? keys : []), Few);
        }

        [SeededProperty]
        public static Property RarelyZero(int number) =>
            true.ToProperty().Classify(number == 0, "zero", atLeastPercent: 50);

        [SeededProperty(MaxTest = 5, StartSize = 20, EndSize = 20)]
        public Property ForAll()
        {
            var key = Gen.Choose(subject.FirstKey, subject.FirstKey + 9).Select(static number => (byte)number);
            return Prop.ForAll(Arb.Array(Arb.From(key)), keys =>
            {
                Simulation.Check(world => RecordAndIncrementAsync(world, keys), Few);
            });
        }

        [SeededProperty(StartSize = 100)]
        public bool Described(int number)
        {
            SeededRun.Current.DescribeFailure = () =>
            {
                subject.Seen.Add($"{number}");
                return $"{number} is too large.";
            };
            return number < 5;
        }

        [SeededProperty(StartSize = 100)]
        public static bool BadlyDescribed(int number)
        {
            SeededRun.Current.DescribeFailure = static () => throw new InvalidOperationException();
            return number < 5;
        }

        [SeededProperty(EndSize = 1000)]
        public bool Plain(int number) => Judge(number) is null;

        [SeededProperty(EndSize = 1000)]
        public Property InCases(int number)
        {
            var violation = SeededRun.Current.RunCase(() => Judge(number));
            return (violation is null).Label($"{violation}");
        }

        [SeededProperty(EndSize = 1000)]
        public bool InCasesThatThrow(int number) => SeededRun.Current.RunCase(
            () => Judge(number) is { } violation ? throw new InvalidOperationException(violation) : null) is null;

        private string? Judge(int number)
        {
            subject.Seen.Add($"{number}");
            return number < 50 || subject.IsFixed ? null : $"{number} is too large.";
        }

        private Task RecordAndIncrementAsync(SimWorld world, byte[] keys)
        {
            subject.Seen.Add(InputText.Of(keys));
            return IncrementAsync(world, keys, subject.IsFixed);
        }
    }
}
