using Vigil.Sim.Control;
using Vigil.Sim.RaceFinder;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Sim.Control;

/// <summary>
/// Tests without any reference to the simulator run under it: the bug of each sample is found, and the fixed version
/// passes.
/// </summary>
public sealed class UnchangedTests
{
    private const int MaxExecutions = 1000;

    /// <summary>The samples' own output folder, with the package versions that they were built with.</summary>
    private static readonly string Assembly = TestAssembly.PathOf("Vigil.Samples.Unchanged");

    private static readonly Lazy<Task<ControlledTests>> Samples = new(() => ControlledTests.OpenAsync(Assembly));

    [Theory]
    [InlineData("SimpleLockTests.Every_patient_user_gets_the_lock", "The test is deadlocked")]
    [InlineData("OrderQueueTests.Every_accepted_order_is_shipped", "Assert.Equal() Failure")]
    [InlineData("PriceApiTests.A_changed_price_is_returned", "Assert.Equal() Failure")]
    [InlineData("BillingTests.No_item_is_billed_twice", "Assert.Equal() Failure")]
    [InlineData("CouponsTests.No_two_coupons_are_the_same", "Assert.NotEqual() Failure")]
    [Trait("Category", "Long")]
    public async Task A_bug_is_found_and_replays_in_a_fresh_process(string test, string message)
    {
        var result = await (await Samples.Value).SearchAsync(NameOf(test, isFixed: false), MaxExecutions);
        Assert.NotNull(result.Failure);
        Assert.Contains(message, result.Failure.Message, StringComparison.Ordinal);
        Assert.Null(result.Failure.Doubt);
    }

    [Theory]
    [InlineData("SimpleLockTests.Every_patient_user_gets_the_lock")]
    [InlineData("OrderQueueTests.Every_accepted_order_is_shipped")]
    [InlineData("PriceApiTests.A_changed_price_is_returned")]
    [InlineData("BillingTests.No_item_is_billed_twice")]
    [InlineData("CouponsTests.No_two_coupons_are_the_same")]
    [Trait("Category", "Long")]
    public async Task The_fixed_version_of_each_sample_passes(string test)
    {
        var result = await (await Samples.Value).SearchAsync(NameOf(test, isFixed: true), MaxExecutions);
        Assert.Null(result.Failure?.Text);
        Assert.Equal(MaxExecutions, result.Executions);
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task Switching_at_locks_finds_races_between_critical_sections()
    {
        var samples = await Samples.Value;
        var test = NameOf("StockTests.The_last_item_is_sold_once", isFixed: false);
        Assert.Null((await samples.SearchAsync(test, MaxExecutions)).Failure?.Text);
        var found = await samples.SearchAsync(test, MaxExecutions, switchesAtLocks: true);
        Assert.NotNull(found.Failure);
        Assert.Null(found.Failure.Doubt);
        test = NameOf("StockTests.The_last_item_is_sold_once", isFixed: true);
        Assert.Null((await samples.SearchAsync(test, MaxExecutions, switchesAtLocks: true)).Failure?.Text);
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task HTTP_faults_reveal_a_retry_that_is_not_idempotent()
    {
        var samples = await Samples.Value;
        var test = NameOf("PaymentsTests.No_payment_is_charged_twice", isFixed: false);
        Assert.Null((await samples.SearchAsync(test, MaxExecutions)).Failure?.Text);
        var found = await samples.SearchAsync(test, MaxExecutions, faults: Vigil.Sim.Control.Faults.Http);
        Assert.Contains("Assert.Equal() Failure", found.Failure?.Message, StringComparison.Ordinal);
        Assert.Contains("FAULT the response to PUT /payments/", found.Failure?.Text, StringComparison.Ordinal);
        Assert.Null(found.Failure?.Doubt);
        test = NameOf("PaymentsTests.No_payment_is_charged_twice", isFixed: true);
        var searched = await samples.SearchAsync(test, MaxExecutions, faults: Vigil.Sim.Control.Faults.Http);
        Assert.Null(searched.Failure?.Text);
    }

    [Theory]
    [InlineData(
        "VisitsTests.Every_visit_is_counted",
        "Visits._total is written in Visits.Add (Visits.cs:22), by two threads at once")]
    [InlineData(
        "GuestsTests.A_present_guest_is_found",
        "a Dictionary is read in Guests.IsHere (Guests.cs:25), while it is written in Guests.Welcome (Guests.cs:15)")]
    [Trait("Category", "Long")]
    public async Task A_data_race_is_reported_with_both_locations(string test, string race)
    {
        var samples = await Samples.Value;
        var found = await samples.SearchAsync(NameOf(test, isFixed: false), MaxExecutions, findsRaces: true);
        Assert.Contains(race, found.Races);
        Assert.Null(found.Failure?.Doubt);
        var withoutBug = await samples.SearchAsync(NameOf(test, isFixed: true), MaxExecutions, findsRaces: true);
        Assert.Empty(withoutBug.Races);
        Assert.Null(withoutBug.Failure?.Text);
    }

    /// <summary>Interleavings within the package add steps.</summary>
    [Fact]
    [Trait("Category", "Long")]
    public async Task Race_detection_can_include_packages()
    {
        var test = NameOf("PriceApiTests.A_changed_price_is_returned", isFixed: true);
        var samples = await ControlledTests.OpenAsync(Assembly);
        var own = await samples.SearchAsync(test, 20, findsRaces: true);
        samples.RacesIn = ["Microsoft.AspNetCore.TestHost"];
        var both = await samples.SearchAsync(test, 20, findsRaces: true);
        Assert.Null(both.Failure?.Text);
        Assert.True(both.Steps > own.Steps, $"{both.Steps} steps with the package, {own.Steps} without.");
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Race_detection_interleaves_reads_and_writes_of_a_field()
    {
        var samples = await Samples.Value;
        var test = NameOf("VisitsTests.Every_visit_is_counted", isFixed: false);
        Assert.Null((await samples.SearchAsync(test, MaxExecutions)).Failure?.Text);
        Assert.NotNull((await samples.SearchAsync(test, MaxExecutions, findsRaces: true)).Failure);
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task A_seed_determines_the_search()
    {
        var samples = await Samples.Value;
        var test = NameOf("PriceApiTests.A_changed_price_is_returned", isFixed: true);
        var first = await samples.SearchAsync(test, 50, seed: 7);
        var second = await samples.SearchAsync(test, 50, seed: 7);
        Assert.Equal((first.Executions, first.Steps), (second.Executions, second.Steps));
    }

    /// <summary>The page is written twice, to check that it can be overwritten.</summary>
    [Fact]
    [Trait("Category", "Long")]
    public async Task A_failure_can_be_replayed_and_explained_from_its_schedule_file()
    {
        var test = NameOf("CouponsTests.No_two_coupons_are_the_same", isFixed: false);
        var found = await (await Samples.Value).SearchAsync(test, MaxExecutions);
        using var file = TemporaryFile.With(found.Failure?.Schedule ?? "", ".schedule.json");
        var (exitCode, output, _) = SimProcessRun.Run("replay", file.Path);
        Assert.Equal(1, exitCode);
        Assert.Contains("Assert.NotEqual() Failure", output, StringComparison.Ordinal);
        using var page = TemporaryFile.With("", ".html");
        File.Delete(page.Path);
        (exitCode, output, _) = SimProcessRun.Run("explain", file.Path, "-o", page.Path);
        Assert.Equal(1, exitCode);
        Assert.Contains("cause     The test fails in ", output, StringComparison.Ordinal);
        Assert.Equal(1, SimProcessRun.Run("explain", file.Path, "-o", page.Path).ExitCode);
        Assert.Equal(found.Failure?.Found.Page, await File.ReadAllTextAsync(page.Path));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_missing_assembly_is_named() =>
        Assert.EndsWith(
            "nowhere.dll does not exist. Build the tests first, and specify their .dll.",
            (await Assert.ThrowsAsync<ControlledTestException>(() => ControlledTests.OpenAsync("nowhere.dll"))).Message,
            StringComparison.Ordinal);

    private static string NameOf(string test, bool isFixed) => $"Vigil.Samples.Unchanged.{test}({isFixed})";
}
