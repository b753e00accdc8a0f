using System.Collections.Concurrent;
using FsCheck.Fluent;
using Vigil.Sim.Concurrency;
using Vigil.Sim.Concurrency.Results;
using Xunit;

namespace Vigil.Tests.Sim.Concurrency;

/// <summary>How operations are declared, named and compared. These tests need no controlled scheduler.</summary>
public sealed class DeclarationTests
{
    private static readonly ConcurrentTest<ConcurrentQueue<int>> Queue =
        Concurrently.Test(() => new ConcurrentQueue<int>());

    [Theory]
    [InlineData("(queue, item) => queue.Enqueue(item)", "Enqueue(7)")]
    [InlineData("static async (q, x) =>\r\n    await q.AddAsync(x + 1)", "AddAsync(7 + 1)")]
    [InlineData("(Dictionary<int, int> map, int key) => map[key]", "map[7]")]
    [InlineData("(log, key) => log.Write(\"key\", key: key, log.key)", "Write(\"key\", key: 7, key)")]
    [InlineData("Add", "Add(7)")]
    public void A_call_is_shown_as_its_source_with_its_arguments(string source, string expected)
    {
        var test = Queue.Operation(Gen.Constant(7), (queue, item) => queue.Enqueue(item), source);
        Assert.Equal(expected, $"{Scenario.Generate(test.Specification, seed: 1).After[0]}");
    }

    [Fact]
    public void Results_are_compared_by_their_contents()
    {
        Assert.Equal("[1, 2]", CallResult.Format(new HashSet<int> { 2, 1 }));
        Assert.Equal("[2, 1]", CallResult.Format(Enumerable.Range(1, 2).Reverse()));
        Assert.Equal("Order { Items = [\"tea\"] }", CallResult.Format(new Order(["tea"])));
    }

    [Fact]
    public async Task A_model_is_checked_on_real_threads_too()
    {
        var enqueue = Queue.WithModel(() => new List<int>())
            .Operation(queue => queue.ToArray()).ModeledBy((List<int> model) => model)
            .Operation(Gen.Choose(1, 9), (queue, item) => queue.Enqueue(item));
        await enqueue.ModeledBy((List<int> model, int item) => model.Add(item)).CheckOnRealThreadsAsync(20);
        var failure = await Assert.ThrowsAsync<ConcurrencyException>(
            () => enqueue.ModeledBy((List<int> model, int item) => model.Add(-item)).CheckOnRealThreadsAsync(20));
        Assert.Contains("on the model: ToArray() → [-", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_wrong_declaration_is_rejected_with_advice()
    {
        var count = Queue.Operation(queue => queue.Count);
        var shared = new object();
        await AssertRejectedAsync(Queue, "has no operations");
        await AssertRejectedAsync(count.WithModel(() => new List<int>()), "ModeledBy and a lambda that takes (List)");
        await AssertRejectedAsync(count.ModeledBy((List<int> model) => model.Count), "Declare the model");
        await AssertRejectedAsync(Concurrently.Test(() => shared).Operation(_ => 1), "same instance twice");
    }

    private static async Task AssertRejectedAsync<T>(ConcurrentTest<T> test, string expected)
        where T : notnull
    {
        var failure = await Assert.ThrowsAsync<InvalidOperationException>(() => test.CheckOnRealThreadsAsync(1));
        Assert.Contains(expected, failure.Message, StringComparison.Ordinal);
    }

    private sealed record Order(List<string> Items);
}
