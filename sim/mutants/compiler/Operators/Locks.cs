using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Vigil.Sim.Mutation.Operators;

/// <summary>Disables a lock by locking a new object instead.</summary>
internal sealed class Locks : IMutationOperator
{
    /// <summary>The name of the change.</summary>
    public const string Kind = "lock left out";

    public IEnumerable<Change> Of(SyntaxNode node, SemanticModel model) =>
        node is LockStatementSyntax locked
            ? [Change.Of(Kind, locked.Expression, SyntaxFactory.ParseExpression("new object()"))]
            : [];
}
