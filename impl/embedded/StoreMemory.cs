using Vigil.Core;
using Vigil.Replica;

namespace Vigil.Embedded;

/// <summary>Connects one store to the budget of its process. Thread-safe.</summary>
internal sealed class StoreMemory
{
    private readonly HeapBudget _budget;

    public StoreMemory(StoreEnvironment environment)
    {
        _budget = environment.Heap ?? new HeapBudget(MemoryPlan.Unlimited);
        Account = new MemoryAccount(_budget.Plan, environment.Time) { Shared = environment.Heap };
    }

    public MemoryAccount Account { get; }

    /// <summary>Whether a failure has a shortage of memory among its causes.</summary>
    public static bool IsShortage(Exception? failure) =>
        failure is not null && (failure is OutOfMemoryException || IsShortage(failure.InnerException));

    /// <summary>Creates the exception for a call that has changed nothing.</summary>
    public static StoreException Reject(InsufficientMemoryException shortage) =>
        new(StoreError.NoSpace, $"There is too little memory: {shortage.Message}.");

    /// <summary>Creates the memory for the results of a call, or for those that an enumerator holds.</summary>
    public ResultMemory CreateResult(bool isHeld) => new(_budget, Account.Time, isHeld);

    /// <summary>Runs a read, and repeats it if it has to wait for memory.</summary>
    public async ValueTask<T> ReadAsync<T>(Func<IResponseMemory, T> read, CancellationToken cancellationToken)
    {
        using var memory = CreateResult(isHeld: false);
        return await memory.ReadAsync(read, cancellationToken);
    }

    /// <summary>Reads the pairs of a command's result.</summary>
    /// <exception cref="StoreException">The pairs don't fit, and the command has written nothing.</exception>
    /// <exception cref="InsufficientMemoryException">The pairs don't fit, but the command has written.</exception>
    public async ValueTask<CommandResult> ReadAsync(CommandResult result, CancellationToken cancellationToken)
    {
        using var answer = result.Value as UnreadAnswer;
        try
        {
            return await ReadAsync(memory => result.Read(memory), cancellationToken);
        }
        catch (InsufficientMemoryException e) when (answer is { Written: { } revision })
        {
            throw new InsufficientMemoryException(
                $"The write was applied at revision {revision}, but its result doesn't fit in memory. To get the"
                + $" previous values, call ScanAsync with the revision {revision - 1}.",
                e);
        }
        catch (InsufficientMemoryException e)
        {
            throw Reject(e);
        }
    }

    /// <summary>Checks that a store has the memory for another watch.</summary>
    /// <exception cref="StoreException">The watches of the process have taken it.</exception>
    public void AdmitWatch(LocalMember member)
    {
        member.Budget.Report();
        if (_budget.HasRoomForWatches() || member.Store.MeasureWatches().WatcherBytes <= _budget.Plan.WatchBytes)
        {
            return;
        }

        _budget.Remeasure();
        if (!_budget.HasRoomForWatches())
        {
            throw new StoreException(
                StoreError.NoSpace,
                "There is too little memory for another watch. End other watches, watch a prefix instead of many keys,"
                + " or give the process more memory.");
        }
    }
}
