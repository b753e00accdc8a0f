using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Vigil.Sim.Mutants;

/// <summary>Removes a statement that wakes a waiting task.</summary>
internal sealed class WakeUps : IMutationOperator
{
    public bool IsConcurrency => true;

    public IEnumerable<Change> Of(SyntaxNode node, SemanticModel model) =>
        node is ExpressionStatementSyntax statement
        && statement.DescendantNodes().OfType<InvocationExpressionSyntax>().Any(IsWakeUp)
            ? [Change.Of("wake-up dropped", statement, null)]
            : [];

    private static bool IsWakeUp(InvocationExpressionSyntax call) => call.Expression.GetLastToken().Text
        is "Wake" or "Signal" or "SetResult" or "TrySetResult" or "TrySetException" or "TrySetCanceled";
}
