using System.ComponentModel;
using System.Reflection;
using Vigil.Sim.RaceFinder;
using Xunit;
using Xunit.v3;

namespace Vigil.Simulation.Xunit3;

/// <summary>A test that is searched instead of being run once.</summary>
/// <remarks>
/// It only overrides <see cref="XunitTestCase.CreateTests"/>, to run another method. Everything else is xunit's,
/// which is the same in xunit 3 and 4. Within a search it stands only for a test that takes a world, and runs that.
/// </remarks>
internal sealed class SimulatedTestCase : XunitTestCase
{
    private static readonly MethodInfo Search =
        typeof(SimulatedTestCase).GetMethod(nameof(SearchAsync), BindingFlags.Static | BindingFlags.NonPublic)
            ?? throw new MissingMethodException(nameof(SimulatedTestCase), nameof(SearchAsync));

    /// <summary>For deserialization by xunit.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    [Obsolete("For xunit's deserializer.")]
    public SimulatedTestCase()
    {
    }

    /// <param name="found">The test case that xunit created for the method.</param>
    internal SimulatedTestCase(XunitTestCase found)
        : base(
            found.TestMethod,
            found.TestCaseDisplayName,
            found.UniqueID,
            found.Explicit,
            found.SkipExceptions,
            found.SkipReason,
            found.SkipType,
            found.SkipUnless,
            found.SkipWhen,
            found.Traits,
            testMethodArguments: null,
            found.SourceFilePath,
            found.SourceLineNumber,
            found.Timeout)
    {
    }

    /// <inheritdoc/>
    /// <remarks>A timeout limits each execution in virtual time, and not the whole search.</remarks>
    public override ValueTask<IReadOnlyCollection<IXunitTest>> CreateTests() => new(
    [
        new XunitTest(
            this,
            TestSearch.IsRunning ? TestMethod : new XunitTestMethod(TestMethod.TestClass, Search, []),
            Explicit,
            SkipReason,
            SkipType,
            SkipUnless,
            SkipWhen,
            TestCaseDisplayName,
            testIndex: 0,
            Traits.ToDictionary(static one => one.Key, static one => (IReadOnlyCollection<string>)one.Value),
            TestSearch.IsRunning ? Timeout : 0,
            TestSearch.IsRunning ? TestCase.Placeholders(TestMethod.Method) : [TestMethod]),
    ]);

    private static async Task SearchAsync(IXunitTestMethod test)
    {
        var type = test.Method.ReflectedType ?? throw new InvalidOperationException("The test method has no class.");
        var context = TestContext.Current;
        var outcome =
            await TestSearch.RunMarkedAsync(type, test.Method.Name, context.CancellationToken, runsUnsearched: true);
        if (outcome.IsSkipped)
        {
            throw new InvalidOperationException(DynamicSkipToken.Value + outcome.Text);
        }

        context.TestOutputHelper?.WriteLine(outcome.Text);
    }
}
