using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Vigil.Sim.Mutants;

/// <summary>
/// Writes one file that contains the original and all of its patched versions: in each member that a patch changes,
/// the switch selects the body.
/// </summary>
internal sealed class BugWriter
{
    private readonly CSharpParseOptions _parsing;
    private readonly Dictionary<string, List<(int Id, MemberDeclarationSyntax Member)>> _changed =
        new(StringComparer.Ordinal);

    private readonly Dictionary<string, SortedDictionary<string, MemberDeclarationSyntax>> _added =
        new(StringComparer.Ordinal);

    private readonly string _path;

    /// <param name="path">The path of the file, for error messages.</param>
    /// <param name="parsing">The options for the sources.</param>
    public BugWriter(string path, CSharpParseOptions parsing) => (_path, _parsing) = (path, parsing);

    /// <summary>Merges the patched versions of a file into it.</summary>
    /// <param name="text">The original file.</param>
    /// <param name="versions">The patched versions, with the numbers of their bugs.</param>
    /// <exception cref="FormatException">A patch changes something other than bodies and new members.</exception>
    public string Write(string text, IEnumerable<(int Id, string Name, string Text)> versions)
    {
        var root = CSharpSyntaxTree.ParseText(text, _parsing).GetRoot();
        var original = Members(root);
        foreach (var (id, name, patched) in versions)
        {
            var members = Members(CSharpSyntaxTree.ParseText(patched, _parsing).GetRoot());
            foreach (var (key, member) in members)
            {
                if (!original.TryGetValue(key, out var before))
                {
                    Add(name, key, member);
                }
                else if (!SyntaxFactory.AreEquivalent(before, member))
                {
                    if (!_changed.TryGetValue(key, out var here))
                    {
                        _changed.Add(key, here = []);
                    }

                    here.Add((id, member));
                }
            }

            if (original.Keys.Except(members.Keys).FirstOrDefault() is { } missing)
            {
                throw new FormatException($"{name}.patch removes {missing} from {_path}: change its body instead.");
            }
        }

        return root.ReplaceNodes(root.DescendantNodes().Where(IsReplaced), (before, now) => Replace(before, now))
            .ToFullString();
    }

    private void Add(string name, string key, MemberDeclarationSyntax member)
    {
        var type = key[..key.LastIndexOf('/')];
        if (!_added.TryGetValue(type, out var here))
        {
            _added.Add(type, here = new(StringComparer.Ordinal));
        }

        if (here.TryGetValue(key, out var other) && !SyntaxFactory.AreEquivalent(other, member))
        {
            throw new FormatException(
                $"{name}.patch adds {key} to {_path}, and so does another patch. Rename the member.");
        }

        here[key] = member;
    }

    private bool IsReplaced(SyntaxNode node) => node switch
    {
        TypeDeclarationSyntax type => _added.ContainsKey(KeyOf(type)),
        MemberDeclarationSyntax member => _changed.ContainsKey(KeyOf(member)),
        _ => false,
    };

    private SyntaxNode Replace(SyntaxNode before, SyntaxNode now)
    {
        if (before is TypeDeclarationSyntax type)
        {
            return ((TypeDeclarationSyntax)now).AddMembers([.. _added[KeyOf(type)].Values]);
        }

        var versions = _changed[KeyOf((MemberDeclarationSyntax)before)];
        return before switch
        {
            BaseMethodDeclarationSyntax method => OfMethod(method, versions),
            PropertyDeclarationSyntax property => OfProperty(property, versions),
            FieldDeclarationSyntax field => OfField(field, versions),
            _ => throw new FormatException($"{KeyOf((MemberDeclarationSyntax)before)} in {_path} can't be patched."),
        };
    }

    private MemberDeclarationSyntax OfMethod(
        BaseMethodDeclarationSyntax method, List<(int Id, MemberDeclarationSyntax Member)> versions)
    {
        var returnType = (method as MethodDeclarationSyntax)?.ReturnType.ToString() ?? "void";
        var isAsync = method.Modifiers.Any(SyntaxKind.AsyncKeyword);
        var hasValue = returnType != "void" && !(isAsync && returnType is "Task" or "ValueTask");
        var body = Choose(
            versions.Select(one => (one.Id, BodyOf((BaseMethodDeclarationSyntax)one.Member, hasValue))),
            BodyOf(method, hasValue));
        var head = method
            .WithBody(null)
            .WithExpressionBody(null)
            .WithSemicolonToken(default)
            .ToFullString();
        return Parse($"{head}\n{body}\n");
    }

    private PropertyDeclarationSyntax OfProperty(
        PropertyDeclarationSyntax property, List<(int Id, MemberDeclarationSyntax Member)> versions)
    {
        if (property.Initializer is { } initializer)
        {
            var value = Choose(versions.Select(static one =>
                (one.Id, ((PropertyDeclarationSyntax)one.Member).Initializer?.Value)), initializer.Value);
            return property.WithInitializer(initializer.WithValue(value));
        }

        var body = Choose(
            versions.Select(one => (one.Id, GetterOf((PropertyDeclarationSyntax)one.Member))), GetterOf(property));
        var head = property
            .WithExpressionBody(null)
            .WithAccessorList(null)
            .WithSemicolonToken(default)
            .ToFullString();
        return (PropertyDeclarationSyntax)Parse($"{head} {{ get {body} }}\n");
    }

    private static FieldDeclarationSyntax OfField(
        FieldDeclarationSyntax field, List<(int Id, MemberDeclarationSyntax Member)> versions)
    {
        var variable = field.Declaration.Variables[0];
        var value = variable.Initializer?.Value ?? throw new FormatException($"{variable.Identifier} has no value.");
        return field.ReplaceNode(value, Choose(versions.Select(static one =>
            (one.Id, ((FieldDeclarationSyntax)one.Member).Declaration.Variables[0].Initializer?.Value)), value));
    }

    private static ExpressionSyntax Choose(
        IEnumerable<(int Id, ExpressionSyntax? Value)> versions, ExpressionSyntax original) =>
        SyntaxFactory.ParseExpression(string.Concat(
            versions.Select(static one => $"{SwitchSource.IsOn(one.Id)} ? ({one.Value}) : ")) + $"({original})");

    private string GetterOf(PropertyDeclarationSyntax property) => property switch
    {
        { ExpressionBody.Expression: { } value } => $"{{ return {value}; }}",
        { AccessorList.Accessors: [{ Keyword.Text: "get" } getter] } => getter switch
        {
            { Body: { } body } => body.ToFullString(),
            { ExpressionBody.Expression: { } value } => $"{{ return {value}; }}",
            _ => throw new FormatException($"{KeyOf(property)} in {_path} can't be patched."),
        },
        _ => throw new FormatException($"{KeyOf(property)} in {_path} can't be patched."),
    };

    private static string BodyOf(BaseMethodDeclarationSyntax method, bool hasValue) => method switch
    {
        { Body: { } body } => body.ToFullString(),
        { ExpressionBody.Expression: ThrowExpressionSyntax failure } => $"{{ {failure}; }}",
        { ExpressionBody.Expression: { } value } => hasValue ? $"{{ return {value}; }}" : $"{{ {value}; }}",
        _ => "{ }",
    };

    private static string Choose(IEnumerable<(int Id, string Body)> versions, string original) =>
        "{ " + string.Concat(versions.Select(one => $"if ({SwitchSource.IsOn(one.Id)})\n{one.Body}\nelse "))
        + $"\n{original} }}";

    private MemberDeclarationSyntax Parse(string text) =>
        SyntaxFactory.ParseMemberDeclaration(text, options: _parsing)
        ?? throw new FormatException($"{_path}: not a member declaration: {text}");

    private static Dictionary<string, MemberDeclarationSyntax> Members(SyntaxNode root) => root.DescendantNodes()
        .OfType<MemberDeclarationSyntax>()
        .Where(static member => member is not (BaseNamespaceDeclarationSyntax or BaseTypeDeclarationSyntax
            or GlobalStatementSyntax or EnumMemberDeclarationSyntax))
        .ToDictionary(KeyOf, StringComparer.Ordinal);

    /// <summary>The types around a member, its name, and the types of its parameters.</summary>
    private static string KeyOf(MemberDeclarationSyntax member)
    {
        var types = member.AncestorsAndSelf().OfType<TypeDeclarationSyntax>()
            .Reverse().Select(static type => $"{type.Identifier}`{type.Arity}");
        var name = member switch
        {
            TypeDeclarationSyntax => null,
            MethodDeclarationSyntax method =>
                $"{method.ExplicitInterfaceSpecifier}{method.Identifier}{Types(method.ParameterList)}",
            ConstructorDeclarationSyntax method =>
                $"{(method.Modifiers.Any(SyntaxKind.StaticKeyword) ? "static " : "")}new{Types(method.ParameterList)}",
            PropertyDeclarationSyntax property => $"{property.ExplicitInterfaceSpecifier}{property.Identifier}",
            BaseFieldDeclarationSyntax field =>
                string.Join(',', field.Declaration.Variables.Select(static one => one.Identifier)),
            BaseMethodDeclarationSyntax other =>
                $"{other.Kind()} {other.ToString().Split('(')[0]}{Types(other.ParameterList)}",
            _ => $"{member.Kind()} {member.ToString().Split('{', '=')[0].Trim()}",
        };
        return string.Join('/', name is null ? types : types.Append(name));
    }

    private static string Types(BaseParameterListSyntax parameters) =>
        $"({string.Join(',', parameters.Parameters.Select(static one => one.Type?.ToString()))})";
}
