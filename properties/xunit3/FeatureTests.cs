using System.Reflection;
using Xunit;
using Xunit.v3;

namespace Vigil.Properties.Xunit3;

/// <summary>Features of xunit 3. Each test that runs passes.</summary>
public sealed class FeatureTests : IAsyncDisposable, IDisposable
{
    private static readonly AsyncLocal<string> Around = new();

    private bool _isDisposed;

    public static bool IsTrue => true;

    public static IEnumerable<TheoryDataRow<int>> Rows => [new(1), new(2), new(0) { Skip = "It would fail." }];

    public void Dispose()
    {
        ObjectDisposedException.ThrowIf(_isDisposed, this);
        _isDisposed = true;
    }

    public ValueTask DisposeAsync()
    {
        Dispose();
        return ValueTask.CompletedTask;
    }

    [Theory]
    [MemberData(nameof(Rows))]
    [InlineData(3)]
    public void Rows_of_a_member(int number) => Assert.NotEqual(0, number);

    [Fact(Skip = "It does not apply.", SkipUnless = nameof(IsTrue))]
    public void Runs_since_its_condition_holds() => Assert.False(_isDisposed);

    [Fact(Skip = "It does not apply.", SkipWhen = nameof(IsTrue))]
    public void Skipped_since_its_condition_holds() => Assert.Fail("It ran.");

    [Fact(Explicit = true)]
    public void Runs_only_on_request() => Assert.Fail("It ran.");

    [Fact]
    public void Has_its_context()
    {
        TestContext.Current.TestOutputHelper!.WriteLine("hello");
        TestContext.Current.KeyValueStorage["key"] = 1;
        Assert.Equal(nameof(Has_its_context), TestContext.Current.TestMethod!.MethodName);
    }

    [Fact]
    [Surrounded]
    public void Attribute_runs_before_the_test() => Assert.Equal(nameof(Attribute_runs_before_the_test), Around.Value);

    private sealed class SurroundedAttribute : BeforeAfterTestAttribute
    {
        public override void Before(MethodInfo methodUnderTest, IXunitTest test) =>
            Around.Value = test.TestMethod.MethodName;
    }
}
