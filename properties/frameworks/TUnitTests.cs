using TUnit.Core;
using TUnit.Core.Exceptions;

namespace Vigil.Properties.Frameworks;

/// <summary>Tests of TUnit.</summary>
public sealed class TUnitTests
{
    private const string Reason = "It would fail.";

    private static string s_ofClass = "";

    private string _calls = "";

    public static IEnumerable<Func<int>> Numbers() => [static () => 1, static () => 2];

    [Before(HookType.Class)]
    public static void BeforeClass() => s_ofClass = "class ";

    [Before(HookType.Test)]
    public void BeforeTest() => _calls = $"{s_ofClass}test";

    [After(HookType.Test)]
    public void AfterTest() => Console.WriteLine($"after {_calls}");

    [Test]
    public void Set_up(CancellationToken stop) => Check(_calls == "class test" && !stop.IsCancellationRequested);

    [Test]
    [Arguments(1)]
    [Arguments(2, Skip = Reason)]
    public void Row(int number) => Check(number == 1);

    [Test]
    [MethodDataSource(nameof(Numbers))]
    public void Source(int number) => Check(number > 0);

    [Test]
    [Skip(Reason)]
    public void Skipped() => Check(false);

    [Test]
    public void Skips_itself() => throw new SkipTestException(_calls);

    [Test]
    public async Task Lost_update() => Check(await Counter.CountTwiceAsync() == 2);

    private void Check(bool holds) => _ = holds ? 0 : throw new InvalidOperationException($"It failed after {_calls}.");
}
