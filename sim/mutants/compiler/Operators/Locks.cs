using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Vigil.Sim.Mutants;

/// <summary>Removes a lock, splits it in two, or moves its first or last statement out of it.</summary>
internal sealed class Locks : IMutationOperator
{
    private const string Removed = "lock left out";
    private const string Moved = "moved out of its lock";

    public bool IsConcurrency => true;

    public IEnumerable<Change> Of(SyntaxNode node, SemanticModel model) => node switch
    {
        LockStatementSyntax { Expression: var gate, Statement: BlockSyntax body } locked =>
        [
            Change.Of(Removed, gate, SyntaxFactory.ParseExpression("new object()")),
            .. Weaken(new Section(locked, body, $"lock ({gate})", $"Monitor.Exit({gate});", $"Monitor.Enter({gate});")),
        ],
        UsingStatementSyntax { Expression: { } enter, Statement: BlockSyntax body } locked when IsEnter(enter) =>
        [
            new Change(Removed, enter, After: "", new StatementEdit(locked, body)),
            .. Weaken(new Section(locked, body, $"using (var heldLock = {enter})", "heldLock.Dispose();", $"{enter};")),
        ],
        _ => [],
    };

    private static bool IsEnter(ExpressionSyntax expression) => expression is InvocationExpressionSyntax
    {
        Expression: MemberAccessExpressionSyntax { Name.Identifier.Text: "Enter" },
    };

    private static IEnumerable<Change> Weaken(Section section)
    {
        var (original, body, header, release, acquire) = section;
        var gap = SyntaxFactory.ParseStatement($"{{ {release} {acquire} }}");
        var blocks = body.DescendantNodesAndSelf(static node => node is StatementSyntax or ElseClauseSyntax)
            .OfType<BlockSyntax>();
        foreach (var statement in blocks.SelectMany(static block => block.Statements.Skip(1)))
        {
            var split = body.InsertNodesBefore(statement, [gap]);
            yield return Replace("lock split", statement, "in a second lock", $"{header} {split}");
        }

        if (body.Statements is [var first, .., var last])
        {
            var rest = body.WithStatements(body.Statements.RemoveAt(0));
            yield return Replace(Moved, first, "before the lock", $"{{ {first} {header} {rest} }}");

            // The statement stays in its block, where it can use the block's variables.
            var unlocked = SyntaxFactory.ParseStatement($"try {{ {release} {last} }} finally {{ {acquire} }}");
            yield return Replace(Moved, last, "after the lock", $"{header} {body.ReplaceNode(last, unlocked)}");
        }

        Change Replace(string kind, StatementSyntax at, string description, string code) =>
            new(kind, at, description, new StatementEdit(original, SyntaxFactory.ParseStatement(code)));
    }

    /// <summary>A critical section, with the code that opens it, releases its lock and acquires it again.</summary>
    private sealed record Section(
        StatementSyntax Original, BlockSyntax Body, string Header, string Release, string Acquire);
}
