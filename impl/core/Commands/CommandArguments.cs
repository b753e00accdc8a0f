using System.Runtime.CompilerServices;

namespace Vigil.Core;

/// <summary>Validates the commands that application code passes in, before they are applied or logged.</summary>
internal static class CommandArguments
{
    /// <exception cref="ArgumentException">The command is incomplete, or no store can apply it.</exception>
    public static void Check(StoreCommand command)
    {
        ArgumentNullException.ThrowIfNull(command);
        var problem = command switch
        {
            WriteCommand { Op: TxnOp txn } => FindProblem(txn, depth: 0),
            WriteCommand { Op: not (PutOp or DeleteRangeOp) } write => $"{write.Op} is not a write.",
            WriteCommand or CompactCommand or GrantLeaseCommand or RevokeLeaseCommand => null,
            _ => $"{command.GetType()} is not a write, a compaction, a grant or a revocation.",
        };
        ThrowIfAny(problem, nameof(command));
        if (command is GrantLeaseCommand lease)
        {
            ArgumentOutOfRangeException.ThrowIfZero(lease.Id);
        }
    }

    /// <exception cref="ArgumentException">The transaction contains null, or is nested too deeply.</exception>
    public static void Check(TxnOp txn, [CallerArgumentExpression(nameof(txn))] string name = "")
    {
        ArgumentNullException.ThrowIfNull(txn, name);
        ThrowIfAny(FindProblem(txn, depth: 0), name);
    }

    /// <summary>Whether an operation changes nothing, whichever branches of it run.</summary>
    public static bool IsReadOnly(Op op) =>
        op is RangeOp || (op is TxnOp txn && txn.Success.All(IsReadOnly) && txn.Failure.All(IsReadOnly));

    private static void ThrowIfAny(string? problem, string name)
    {
        if (problem is not null)
        {
            throw new ArgumentException(problem, name);
        }
    }

    private static string? FindProblem(TxnOp txn, int depth)
    {
        if (HasNull(txn.Compares) || HasNull(txn.Success) || HasNull(txn.Failure))
        {
            return "The lists of a transaction must not be null or contain null. Use [] for an empty list.";
        }

        return depth >= CommandReader.MaxDepth
            ? $"Transactions can be nested at most {CommandReader.MaxDepth} levels deep."
            : FindProblem(txn.Success, depth + 1) ?? FindProblem(txn.Failure, depth + 1);
    }

    private static string? FindProblem(IReadOnlyList<Op> ops, int depth)
    {
        string? problem = null;
        for (var i = 0; i < ops.Count && problem is null; i++)
        {
            problem = ops[i] is TxnOp nested ? FindProblem(nested, depth) : null;
        }

        return problem;
    }

    private static bool HasNull<T>(IReadOnlyList<T?>? items)
        where T : class => items is null || items.Any(static item => item is null);
}
