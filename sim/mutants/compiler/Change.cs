using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Vigil.Sim.Mutants;

/// <summary>A change proposed by a mutation operator.</summary>
/// <param name="Kind">The operator's name for the change.</param>
/// <param name="At">The changed node, which determines the reported location.</param>
/// <param name="After">The replacement as text; empty for a deletion.</param>
/// <param name="Edits">The edits that make up the change. They are applied together or not at all.</param>
internal sealed record Change(string Kind, SyntaxNode At, string After, params IReadOnlyList<Edit> Edits)
{
    /// <summary>Creates a change that replaces an expression.</summary>
    public static Change Of(string kind, ExpressionSyntax before, ExpressionSyntax after) =>
        new(kind, before, after.ToString(), new ExpressionEdit(before, after));

    /// <summary>Creates a change that replaces or removes a statement.</summary>
    public static Change Of(string kind, StatementSyntax before, StatementSyntax? after) =>
        new(kind, before, after?.ToString() ?? "", new StatementEdit(before, after));
}

/// <summary>A single edit of the source.</summary>
/// <param name="Node">The original node.</param>
internal abstract record Edit(SyntaxNode Node);

/// <summary>Evaluates one of two expressions, depending on the switch.</summary>
internal sealed record ExpressionEdit(ExpressionSyntax Before, ExpressionSyntax After) : Edit(Before);

/// <summary>Executes one of two statements, depending on the switch; null for none.</summary>
internal sealed record StatementEdit(StatementSyntax Before, StatementSyntax? After) : Edit(Before);
