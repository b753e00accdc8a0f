using FsCheck;
using FsCheck.Fluent;
using Vigil.Model;
using Vigil.Properties.Support;
using Vigil.Sim.Harness;
using Vigil.Tests.Support;

namespace Vigil.Properties.Examples;

/// <summary>A watch that asks for previous values gets the value of the key's previous event.</summary>
public sealed class PreviousValues
{
    private static Gen<Case> Cases =>
        from writers in Gen.Frequency((3, Steps.Put), (1, Steps.Delete)).GrowingList(3, 12).Between(1, 2)
        from faults in Gen.OneOf(Faults.Disconnect, Faults.Restart).GrowingList(0, 2)
        let watch = new WatchStep(Key: 0, Count: 1, Back: 0) { PrevKv = true }
        select new Case([[watch], .. writers], faults);

    [SeededProperty(MaxTest = 100)]
    public Property Under_Coyote() => Prop.ForAll(Cases.WithShrinking(), test => test
        .Simulate(Schedulers.Coyote, schedules: 2)
        .Check("PreviousValue", history => Neighbors(history).All(pair => pair.Next.PrevKv == pair.Put.Kv))
        .Require("an event followed a put", history => Neighbors(history).Any(), percent: 20));

    private static IEnumerable<(WatchEvent Put, WatchEvent Next)> Neighbors(ExecutionHistory history) =>
        from watch in history.Watches
        let events = watch.Items.OfType<WatchEvents>().SelectMany(response => response.Events)
        from pair in events.Zip(events.Skip(1))
        where pair.First.Type == ChangeType.Put
        select pair;
}
