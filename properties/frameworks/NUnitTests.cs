using NUnit.Framework;

namespace Vigil.Properties.Frameworks;

/// <summary>Tests of NUnit.</summary>
public sealed class NUnitTests
{
    private string _calls = "";

    private static int[] Numbers => [1, 2];

    [OneTimeSetUp]
    public void BeforeClass() => _calls += "class ";

    [SetUp]
    public void BeforeTest() => _calls += "test";

    [TearDown]
    public void AfterTest() => TestContext.Out.WriteLine($"after {_calls}");

    [Test]
    public void Set_up() =>
        Assert.That((_calls, TestContext.CurrentContext.Test.Name), Is.EqualTo(("class test", "Set_up")));

    [TestCase(1, ExpectedResult = 11)]
    [TestCase(2, ExpectedResult = 0, Ignore = "It would fail.")]
    public int Row(int number) => number + _calls.Length;

    [TestCaseSource(nameof(Numbers))]
    public void Source(int number) => Assert.That(_calls, Has.Length.GreaterThan(number));

    [Test]
    [Explicit]
    public void Skipped() => Assert.Fail(_calls);

    [Test]
    public void Skips_itself() => Assert.Ignore(_calls);

    [Test]
    public async Task Lost_update() => Assert.That(await Counter.CountTwiceAsync(), Is.EqualTo(2), _calls);
}
