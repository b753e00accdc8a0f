namespace Vigil.Sim.RaceFinder;

/// <summary>
/// The answer to a database command, as a later step. SQLite answers at once, where a server would let other work run.
/// </summary>
internal abstract class DelayedAnswer : IThreadPoolWorkItem
{
    /// <summary>The site of the choice whether an answer is delayed.</summary>
    public const string Site = "answer";

    /// <summary>Completes when this work item runs.</summary>
    public abstract Task Task { get; }

    /// <summary>Delays a completed task that has a result.</summary>
    public static DelayedAnswer Of(Task done)
    {
        var type = done.GetType();
        while (type.BaseType is { } parent && parent != typeof(Task))
        {
            type = parent;
        }

        return (DelayedAnswer)typeof(WithResult<>).MakeGenericType(type.GenericTypeArguments).New(done);
    }

    /// <inheritdoc/>
    public abstract void Execute();

    private sealed class WithResult<T>(Task<T> done) : DelayedAnswer
    {
        private readonly TaskCompletionSource<T> _later = new();

        public override Task Task => _later.Task;

        public override void Execute() => _later.SetFromTask(done);
    }
}
