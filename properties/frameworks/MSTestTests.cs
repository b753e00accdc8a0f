using Microsoft.VisualStudio.TestTools.UnitTesting;

namespace Vigil.Properties.Frameworks;

/// <summary>Tests of MSTest.</summary>
[TestClass]
public sealed class MSTestTests
{
    private static string s_calls = "";

    public static IEnumerable<object[]> Numbers => [[1], [2]];

    public TestContext TestContext { get; set; } = null!;

    [ClassInitialize]
    public static void BeforeClass(TestContext context) => s_calls = context is null ? "" : "class ";

    [TestInitialize]
    public void BeforeTest() => s_calls += TestContext.CancellationToken.IsCancellationRequested ? "" : "test";

    [TestCleanup]
    public void AfterTest() => TestContext.WriteLine("after {0}", s_calls);

    [TestMethod]
    public void Set_up() => Assert.AreEqual(("class test", "Set_up"), (s_calls, TestContext.TestName));

    [TestMethod]
    [DataRow(1)]
    [DataRow(2, IgnoreMessage = "It would fail.")]
    public void Row(int number) => Assert.AreEqual(1, number, TestContext.TestName);

    [TestMethod]
    [DynamicData(nameof(Numbers))]
    public void Source(int number) => Assert.AreNotEqual(0, number, TestContext.TestName);

    [TestMethod]
    [Ignore]
    public void Skipped() => Assert.Fail(TestContext.TestName);

    [TestMethod]
    public void Skips_itself() => Assert.Inconclusive(TestContext.TestName);

    [TestMethod]
    public async Task Lost_update() => Assert.AreEqual(2, await Counter.CountTwiceAsync(), TestContext.TestName);
}
