using System.Text.Json;
using System.Text.Json.Serialization;
using FsCheck;
using FsCheck.Fluent;
using Vigil.Core;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Properties.Store;

/// <summary>
/// The binary format of commands round-trips and rejects invalid bytes, and stores that apply the same commands
/// agree.
/// </summary>
public sealed class CommandProperties
{
    private static readonly Arbitrary<Case<StoreCommand>> Command = Cases(RandomCommands.Command);

    private static readonly Arbitrary<Case<StoreCommand[]>> Sequences = Cases(RandomCommands.Command.ArrayOf(150));

    private static readonly Arbitrary<Case<Restart>> Restarts = Cases(RandomCommands.Command.UpTo(255)
        .Zip(RandomCommands.Command.ArrayOf(100), (before, after) => new Restart(before, after)));

    [SeededProperty(MaxTest = 500)]
    public Property Commands_survive_a_round_trip() => Prop.ForAll(Command, test =>
    {
        var command = test.Value;
        var bytes = CommandFormat.Write(command);
        Assert.Equal(Describe(command), Describe(CommandFormat.Read(bytes)));
        Assert.Equal(bytes, CommandFormat.Write(CommandFormat.Read(bytes)));
    });

    [SeededProperty(MaxTest = 200)]
    public Property Truncated_or_extended_commands_are_rejected_with_the_offset() => Prop.ForAll(Command, test =>
    {
        var bytes = CommandFormat.Write(test.Value);
        for (var length = 0; length < bytes.Length; length++)
        {
            var cut = bytes[..length];
            Assert.Throws<InvalidDataException>(() => CommandFormat.Read(cut));
        }

        var failure = Assert.Throws<InvalidDataException>(() => CommandFormat.Read([.. bytes, 0]));
        Assert.Contains($"at byte {bytes.Length} of {bytes.Length + 1}", failure.Message, StringComparison.Ordinal);
    });

    [SeededProperty(MaxTest = 500)]
    public Property Corrupted_bytes_give_a_command_or_an_InvalidDataException() =>
        Prop.ForAll(Command, ArbMap.Default.ArbFor<byte[]>(), (test, noise) => ReadCorrupted(test.Value, noise));

    private static void ReadCorrupted(StoreCommand command, byte[] noise)
    {
        var bytes = CommandFormat.Write(command);
        for (var i = 0; i < noise.Length; i++)
        {
            bytes[(noise[i] + (31 * i)) % bytes.Length] ^= (byte)(1 << (noise[i] % 8));
        }

        try
        {
            Assert.NotNull(CommandFormat.Read(bytes));
        }
        catch (InvalidDataException refused)
        {
            Assert.StartsWith("This is not a command of Vigil: at byte", refused.Message, StringComparison.Ordinal);
        }
    }

    [Fact]
    public void Excessively_nested_transactions_are_rejected()
    {
        Op op = new TxnOp([], [], []);
        for (var i = 0; i < 100_000; i++)
        {
            op = new TxnOp([], [], [op]);
            if (i is 150)
            {
                var read = Assert.IsType<WriteCommand>(CommandFormat.Read(CommandFormat.Write(new WriteCommand(op))));
                Assert.IsType<TxnOp>(read.Op);
            }
        }

        byte[] deep = [.. Enumerable.Repeat<byte[]>([3, 0, 2], 100_000).SelectMany(level => level)];
        Assert.Throws<InvalidDataException>(() => CommandFormat.Read(deep));
    }

    [SeededProperty(MaxTest = 60)]
    public Property Stores_that_apply_the_same_commands_agree() => Prop.ForAll(Sequences, test =>
    {
        var (first, second) = (new WatchableStore(), new WatchableStore());
        foreach (var command in test.Value)
        {
            var results = (first.Apply(command), second.Apply(CommandFormat.Read(CommandFormat.Write(command))));
            Assert.Equal(results.Item1.Error, results.Item2.Error);
            Assert.Equal(Describe(results.Item1.Value), Describe(results.Item2.Value));
        }

        Assert.Equal(first.Hash().Value, second.Hash().Value);
        Assert.Equal(Describe(first.ListLeases()), Describe(second.ListLeases()));
    });

    /// <summary>A restored store behaves like the one that the snapshot was taken of, as restarts require.</summary>
    [SeededProperty(MaxTest = 80)]
    public Property A_store_restored_from_a_snapshot_behaves_like_the_original() => Prop.ForAll(Restarts, test =>
    {
        var store = new WatchableStore();
        foreach (var command in test.Value.Before)
        {
            store.Apply(command);
        }

        byte[] bytes = [.. SnapshotFormat.Write(store.ReadSnapshot().Value).SelectMany(chunk => chunk.ToArray())];
        var copy = new WatchableStore(SnapshotFormat.Read(bytes));
        foreach (var command in test.Value.After)
        {
            AssertEqual(store.ReadSnapshot().Value, copy.ReadSnapshot().Value);
            Assert.Equal(store.Hash().Value, copy.Hash().Value);
            var (first, second) = (store.Apply(command), copy.Apply(command));
            Assert.Equal(first.Error, second.Error);
            Assert.Equal(Describe(first.Value), Describe(second.Value));
        }

        Assert.Equal(Deliver(store), Deliver(copy));
        foreach (var lease in store.ListLeases())
        {
            Assert.Equal(Describe(store.FindLease(lease.Id)), Describe(copy.FindLease(lease.Id)));
        }
    });

    /// <summary>Compaction moves versions to later segments, so it can reorder the changes of one revision.</summary>
    [SeededProperty(MaxTest = 60)]
    public Property A_store_loaded_from_reordered_segments_delivers_the_same_events() =>
        Prop.ForAll(Sequences, Gen.Elements(1, 200, 2000).ToArbitrary(), (test, segmentBytes) =>
        {
            var scale = StoreScale.Small with { SegmentBytes = segmentBytes };
            var store = new WatchableStore(new StoreOptions { Scale = scale });
            foreach (var command in test.Value)
            {
                store.Apply(command);
            }

            var expected = Deliver(store);
            var manifest = store.Checkpoint();
            store.Install(store.Build(manifest with { Segments = [.. manifest.Segments.Reverse()] }));

            Assert.Equal(expected, Deliver(store));
        });

    private static Arbitrary<Case<T>> Cases<T>(Gen<T> values) => values.Select(value => new Case<T>(value)).Shrinking();

    /// <summary>Compares the events by their fields, which is much faster than as JSON.</summary>
    private static void AssertEqual(StoreSnapshot expected, StoreSnapshot actual)
    {
        Assert.Equal(Describe(expected.Metadata), Describe(actual.Metadata));
        Assert.Equal(expected.Events, actual.Events, (one, other) =>
            one.Revision == other.Revision
            && Fields(one.Kv) == Fields(other.Kv)
            && Fields(one.PrevKv) == Fields(other.PrevKv));

        static (Bytes, Bytes, long, long, long, long)? Fields(KeyValue? kv) =>
            kv is null ? null : (kv.Key, kv.Value, kv.CreateRevision, kv.ModRevision, kv.Version, kv.Lease);
    }

    /// <summary>The events of a watch on all keys, from the first available revision.</summary>
    private static List<string> Deliver(WatchableStore store)
    {
        var start = Math.Max(1, store.CompactRevision);
        using var stream = store.OpenStream();
        stream.Create(new WatchOptions { Range = KeyRange.All, StartRevision = start, PrevKv = true });
        var delivered = new List<string>();
        while (stream.TryRead(out var response))
        {
            delivered.AddRange(response.Events.ToArray().Select(change => Describe(change)));
        }

        Assert.Equal(store.ReadSnapshot().Value.Events.Count(change => change.Revision.Main >= start), delivered.Count);
        return delivered;
    }

    /// <summary>As JSON, with the elements of all lists.</summary>
    private static string Describe(object? value) =>
        JsonSerializer.Serialize(value, value?.GetType() ?? typeof(object), Json);

    private static readonly JsonSerializerOptions Json = new()
    {
        Converters = { new Polymorphic<Op>(), new Polymorphic<OpResult>(), new BytesAsText() },
    };

    /// <summary>Prints the operations inside transactions too.</summary>
    private sealed record Case<T>(T Value)
    {
        public override string ToString() => Records.Describe(Value);
    }

    /// <summary>The commands before and after a snapshot.</summary>
    private sealed record Restart(StoreCommand[] Before, StoreCommand[] After);

    private sealed class Polymorphic<T> : JsonConverter<T>
        where T : class
    {
        public override T Read(ref Utf8JsonReader reader, Type type, JsonSerializerOptions options) =>
            throw new InvalidOperationException("It is written to be compared, and never read.");

        public override void Write(Utf8JsonWriter writer, T value, JsonSerializerOptions options) =>
            JsonSerializer.Serialize(writer, (object)value, value.GetType(), options);

        public override bool CanConvert(Type type) => type == typeof(T);
    }

    private sealed class BytesAsText : JsonConverter<Bytes>
    {
        public override Bytes Read(ref Utf8JsonReader reader, Type type, JsonSerializerOptions options) =>
            throw new InvalidOperationException("It is written to be compared, and never read.");

        public override void Write(Utf8JsonWriter writer, Bytes value, JsonSerializerOptions options) =>
            writer.WriteStringValue(Convert.ToHexString(value.Span));
    }
}
