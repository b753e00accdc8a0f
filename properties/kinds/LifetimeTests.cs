using System.Reflection;
using Xunit;
using Xunit.Sdk;

namespace Vigil.Properties.Kinds;

/// <summary>Which methods are tests, and what runs around them.</summary>
public sealed class LifetimeTests : IDisposable
{
    private static readonly AsyncLocal<string> Around = new();

    private bool _isUnfinished;

    public void Dispose() => ObjectDisposedException.ThrowIf(_isUnfinished, this);

    [Fact]
    [Surrounded]
    public void Attribute_runs_before_the_test() => Assert.Equal(nameof(Attribute_runs_before_the_test), Around.Value);

    [Fact]
    public void Assertion_is_not_hidden_by_the_cleanup()
    {
        _isUnfinished = true;
        Assert.Equal(1, 2);
    }

    [Fact]
    private void Private_fact() => Assert.False(_isUnfinished);

    private sealed class SurroundedAttribute : BeforeAfterTestAttribute
    {
        public override void Before(MethodInfo methodUnderTest) => Around.Value = methodUnderTest.Name;
    }
}

/// <summary>xunit does not run these.</summary>
internal sealed class InternalTests
{
    [Fact]
    public void Never_runs() => Assert.Fail("It ran.");
}
