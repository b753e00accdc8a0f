using System.Globalization;
using Google.Protobuf;
using Vigil.Client;
using Vigil.Client.Concurrency;
using Vigil.Sim.Engine;
using Vigil.Sim.Testing;

namespace Vigil.Sim.Suites;

/// <summary>
/// Tests software transactional memory: transactions move an amount between two keys and increment a counter. Each
/// must see all three at the same revision, and must be counted exactly once. Others add a key to a range only if
/// it is empty, so it must never have two.
/// </summary>
internal sealed class StmScenario(SimWorld world) : IRecipeScenario
{
    private const string Slots = "slots/";

    private int _committed;
    private int _unknown;

    public Task WorkAsync(RecipeWorker worker) => worker.RepeatAsync(
        1 + world.Choose("times", 4),
        session => world.Choose("range", 3) == 2 ? ToggleAsync(worker, session) : MoveAsync(worker, session),
        mayShare: true);

    public void Check(StoreReader store)
    {
        CheckSlots(store.ReadAll(Slots).Count);
        var counted = Number(store.Read("count"));
        if (counted < _committed || counted > _committed + _unknown)
        {
            world.Fail("ExactlyOnce", $"{counted} were counted, {_committed} committed, and {_unknown} are unknown");
        }
    }

    private async Task MoveAsync(RecipeWorker worker, Session session)
    {
        try
        {
            await new Stm(session).RunAsync(
                async keys =>
                {
                    var from = Number(await keys.GetAsync(worker.Shared("from")));
                    await worker.RestAsync(world.Choose("waits", 3) == 0 ? 3 : 1);
                    var to = Number(await keys.GetAsync(worker.Shared("to")));
                    var count = Number(await keys.GetAsync(worker.Shared("count")));
                    if (from + to != 0 || count != to)
                    {
                        world.Fail("Serializable", $"{worker.Name} sees {from}, {to} and {count} together");
                    }

                    await CheckOwnWritesAsync(worker, keys, count);
                    keys.Put(worker.Shared("from"), Text(from - 1));
                    keys.Put(worker.Shared("to"), Text(to + 1));
                    keys.Put(worker.Shared("count"), Text(count + 1));
                },
                CancellationToken.None);
            _committed++;
            world.Reach(RecipeTest.Used);
        }
        catch (SessionLostException)
        {
            _unknown++;
            throw;
        }
    }

    /// <summary>Writes and reads the counter in any order, before its final write.</summary>
    private async Task CheckOwnWritesAsync(RecipeWorker worker, StmTransaction keys, long count)
    {
        var key = worker.Shared("count");
        for (var left = Below("own writes", 5); left > 0; left--)
        {
            count = Below("own write", 2) * (count + 100);
            if (count == 0)
            {
                keys.Delete(key);
            }
            else
            {
                keys.Put(key, Text(count));
            }

            world.Check(Number(await keys.GetAsync(key)) == count, "A transaction does not read its own write.");
        }

        int Below(string site, int bound) => world.Scheduler.Choices.Next(ChoiceKind.Workload, site, bound);
    }

    private Task ToggleAsync(RecipeWorker worker, Session session) => new Stm(session).RunAsync(
        async keys =>
        {
            var slots = await keys.RangeAsync(KeySelector.Prefix(worker.Shared(Slots)));
            CheckSlots(slots.Count);
            if (slots is [var taken])
            {
                keys.Delete(taken.Key);
                world.Check(await keys.GetAsync(taken.Key) is null, "A transaction reads a key that it has deleted.");
            }
            else
            {
                keys.Put(worker.Shared(Slots + worker.Name), "");
            }
        },
        CancellationToken.None);

    private void CheckSlots(int count)
    {
        if (count > 1)
        {
            world.Fail("Serializable", $"{count} transactions each added a key to a range that they had found empty");
        }
    }

    private static string Text(long number) => number.ToString(CultureInfo.InvariantCulture);

    private static long Number(ByteString? text) => Number(text?.ToStringUtf8());

    private static long Number(string? text) => text is null ? 0 : long.Parse(text, CultureInfo.InvariantCulture);
}
