using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Vigil.Sim.Mutants;

/// <summary>Helpers shared by several operators.</summary>
internal static class Syntax
{
    /// <summary>Creates a binary expression with the same operands and a different operator.</summary>
    public static ExpressionSyntax With(BinaryExpressionSyntax binary, SyntaxKind kind) =>
        SyntaxFactory.BinaryExpression(kind, binary.Left, binary.Right).NormalizeWhitespace();

    public static ExpressionSyntax Parenthesized(ExpressionSyntax expression) =>
        expression is ParenthesizedExpressionSyntax
            ? expression
            : SyntaxFactory.ParenthesizedExpression(expression.WithoutTrivia());

    public static ExpressionSyntax Not(ExpressionSyntax condition) =>
        SyntaxFactory.PrefixUnaryExpression(SyntaxKind.LogicalNotExpression, Parenthesized(condition));

    /// <summary>Whether a type is numeric.</summary>
    public static bool IsNumber(ITypeSymbol? type) => type?.SpecialType is
        SpecialType.System_Int32 or SpecialType.System_Int64 or SpecialType.System_UInt32 or SpecialType.System_UInt64
        or SpecialType.System_Int16 or SpecialType.System_UInt16 or SpecialType.System_Byte
        or SpecialType.System_Double;

    /// <summary>Whether a type is numeric or a time span.</summary>
    public static bool IsQuantity(ITypeSymbol? type) =>
        IsNumber(type) || type is { Name: nameof(TimeSpan), ContainingNamespace.Name: nameof(System) };

    /// <summary>
    /// Whether the node declares a variable. In a branch it would be declared twice, or not be assigned on every
    /// path.
    /// </summary>
    public static bool Declares(SyntaxNode node) => node.DescendantNodesAndSelf().Any(
        static inner => inner is SingleVariableDesignationSyntax or AnonymousFunctionExpressionSyntax);
}
