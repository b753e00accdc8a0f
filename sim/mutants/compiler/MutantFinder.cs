using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using System.Text.RegularExpressions;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Vigil.Sim.Mutants;

/// <summary>Finds and numbers the possible mutations of a file.</summary>
internal sealed partial class MutantFinder
{
    private static readonly IMutationOperator[] Operators =
    [
        new Relations(), new Numbers(), new Conditions(), new Statements(), new Arguments(), new Locks(), new WakeUps(),
    ];

    private readonly Dictionary<string, int> _alike = new(StringComparer.Ordinal);
    private int _last;

    /// <summary>Returns the mutations of a file in source order.</summary>
    public IReadOnlyList<(Mutant Mutant, Change Change)> Find(
        SourceProject project, string path, SyntaxNode root, SemanticModel model)
    {
        var found = new List<(Mutant, Change)>();
        foreach (var node in root.DescendantNodes(static node => !IsExcluded(node)).Where(IsCode))
        {
            foreach (var mutation in Operators)
            {
                found.AddRange(mutation.Of(node, model).Select(
                    change => (Name(project, path, change) with { IsConcurrency = mutation.IsConcurrency }, change)));
            }
        }

        return found;
    }

    private Mutant Name(SourceProject project, string path, Change change)
    {
        var file = $"{project.Folder}/{path}";
        var member = MemberOf(change.At);
        var before = Line(change.At.ToString());
        var after = Line(change.After);

        // The replica counts as a part of the server, so moving a file between the two keeps its keys.
        var keyedFile = file.Replace("impl/replica/", "impl/server/", StringComparison.Ordinal);
        var text = string.Join('\n', keyedFile, member, change.Kind, before, after);
        var place = _alike[text] = _alike.GetValueOrDefault(text) + 1;
        var hash = SHA256.HashData(Encoding.UTF8.GetBytes(
            string.Create(CultureInfo.InvariantCulture, $"{text}\n{place}")));
        var at = change.At.GetLocation().GetLineSpan().StartLinePosition;
        return new Mutant(
            ++_last,
            Convert.ToHexStringLower(hash)[..10],
            project.Name,
            file,
            at.Line + 1,
            at.Character + 1,
            member,
            change.Kind,
            before,
            after);
    }

    private static string Line(string text) => Whitespace().Replace(text, " ").Trim();

    [GeneratedRegex(@"\s+")]
    private static partial Regex Whitespace();

    /// <summary>
    /// Whether to skip code whose changes no simulation could detect.
    /// </summary>
    private static bool IsExcluded(SyntaxNode node) => node switch
    {
        AttributeListSyntax or EnumDeclarationSyntax => true,
        MethodDeclarationSyntax method => method.Identifier.Text is "ToString" or "GetHashCode" or "Describe",
        FieldDeclarationSyntax field => field.Modifiers.Any(static one => one.Text == "const"),
        LocalDeclarationStatementSyntax local => local.IsConst,
        ThrowStatementSyntax or ThrowExpressionSyntax or InterpolatedStringExpressionSyntax => true,
        // Simulations set these options themselves, so changed defaults would have no effect.
        PropertyDeclarationSyntax { Initializer: not null, Parent: TypeDeclarationSyntax type } =>
            type.Identifier.Text.EndsWith("Options", StringComparison.Ordinal)
            || type.Identifier.Text.EndsWith("Scale", StringComparison.Ordinal)
            || type.Identifier.Text.EndsWith("Limits", StringComparison.Ordinal),
        ParameterSyntax or SwitchLabelSyntax or PatternSyntax => true,
        InvocationExpressionSyntax call =>
            call.Expression.ToString() is "nameof" or "Invariant.Holds" or "Invariant.Unreachable",
        _ => false,
    };

    private static bool IsCode(SyntaxNode node) =>
        !IsExcluded(node)
        && node.Ancestors().Any(static outer => outer is BaseMethodDeclarationSyntax or PropertyDeclarationSyntax
            or IndexerDeclarationSyntax or FieldDeclarationSyntax);

    private static string MemberOf(SyntaxNode node)
    {
        var type = node.Ancestors().OfType<BaseTypeDeclarationSyntax>().FirstOrDefault()?.Identifier.Text ?? "";
        var member = node.Ancestors().OfType<MemberDeclarationSyntax>().Select(static one => one switch
        {
            MethodDeclarationSyntax method => method.Identifier.Text,
            PropertyDeclarationSyntax property => property.Identifier.Text,
            ConstructorDeclarationSyntax => "constructor",
            IndexerDeclarationSyntax => "indexer",
            OperatorDeclarationSyntax => "operator",
            FieldDeclarationSyntax field => field.Declaration.Variables[0].Identifier.Text,
            _ => null,
        }).FirstOrDefault(static name => name is not null);
        return $"{type}.{member}";
    }
}
