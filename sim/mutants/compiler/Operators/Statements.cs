using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Vigil.Sim.Mutants;

/// <summary>Mutates statements: removes calls, assignments and jumps, and removes the waiting from awaits.</summary>
internal sealed class Statements : IMutationOperator
{
    public IEnumerable<Change> Of(SyntaxNode node, SemanticModel model)
    {
        switch (node)
        {
            case ExpressionStatementSyntax { Expression: AwaitExpressionSyntax waited } statement
                when !Syntax.Declares(statement):
                yield return Left(statement);
                yield return Change.Of("await left out", statement, SyntaxFactory.ExpressionStatement(
                    SyntaxFactory.AssignmentExpression(
                        SyntaxKind.SimpleAssignmentExpression,
                        SyntaxFactory.IdentifierName("_"),
                        waited.Expression).NormalizeWhitespace()));
                break;
            case ExpressionStatementSyntax statement when !IsCheck(statement):
                yield return Left(statement);
                break;
            case BreakStatementSyntax or ContinueStatementSyntax
                when node.Ancestors().First(IsLoopOrSwitch) is not SwitchStatementSyntax:
                yield return Change.Of("jump left out", (StatementSyntax)node, null);
                break;
            case ReturnStatementSyntax { Expression: null } statement:
                yield return Change.Of("jump left out", statement, null);
                break;
            case ReturnStatementSyntax { Expression: { } value } when MayBeDefault(value, model):
                yield return Change.Of("default returned", value, Default(value, model));
                break;
            case ArrowExpressionClauseSyntax { Expression: { } value } when MayBeDefault(value, model)
                && model.GetTypeInfo(value).Type?.SpecialType != SpecialType.System_Void:
                yield return Change.Of("default returned", value, Default(value, model));
                break;
        }
    }

    private static Change Left(ExpressionStatementSyntax statement)
    {
        var isCleanup = statement.Ancestors().TakeWhile(static outer => outer is not MemberDeclarationSyntax)
            .Any(static outer => outer is FinallyClauseSyntax);
        return Change.Of(
            isCleanup ? "cleanup left out" : statement.Expression is AssignmentExpressionSyntax
                ? "assignment left out" : "call left out",
            statement,
            null);
    }

    private static bool IsLoopOrSwitch(SyntaxNode node) => node is
        ForStatementSyntax or CommonForEachStatementSyntax or WhileStatementSyntax or DoStatementSyntax
        or SwitchStatementSyntax or MemberDeclarationSyntax;

    /// <summary>Whether a statement is an assertion. Removing one has no effect on correct code.</summary>
    private static bool IsCheck(ExpressionStatementSyntax statement) =>
        statement.Expression is InvocationExpressionSyntax { Expression: MemberAccessExpressionSyntax called }
        && (called.Expression.ToString() == "Invariant"
            || called.Name.Identifier.Text.StartsWith("ThrowIf", StringComparison.Ordinal));

    private static bool MayBeDefault(ExpressionSyntax value, SemanticModel model) =>
        value is not (LiteralExpressionSyntax or DefaultExpressionSyntax or ThrowExpressionSyntax
            or RefExpressionSyntax or IsPatternExpressionSyntax)
        && !Syntax.Declares(value)
        // The replacement would be the same value under another name.
        && value.ToString() != "ValueTask.CompletedTask"
        && model.GetConstantValue(value) is not { HasValue: true, Value: null or false or 0 or 0L }
        && model.GetTypeInfo(value).ConvertedType is { } type
        && (type.IsValueType || type.NullableAnnotation == NullableAnnotation.Annotated);

    private static LiteralExpressionSyntax Default(ExpressionSyntax value, SemanticModel model) =>
        model.GetTypeInfo(value).ConvertedType?.SpecialType == SpecialType.System_Boolean
            ? SyntaxFactory.LiteralExpression(SyntaxKind.FalseLiteralExpression)
            : SyntaxFactory.LiteralExpression(SyntaxKind.DefaultLiteralExpression);
}
