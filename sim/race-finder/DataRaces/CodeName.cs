using dnlib.DotNet;

namespace Vigil.Sim.RaceFinder;

/// <summary>Names compiler-generated members as the author of the code knows them.</summary>
internal static class CodeName
{
    /// <summary>
    /// A lambda or an async method is named by the method that contains it, and so is a captured variable.
    /// </summary>
    /// <param name="type">The declaring type.</param>
    /// <param name="name">The name of a method or a field.</param>
    public static string Of(TypeDef type, string name)
    {
        while (type.DeclaringType is { } outer && type.Name.String.StartsWith('<'))
        {
            name = type.Name.String[1] == '>' ? name : type.Name;
            type = outer;
        }

        // An async method inside another one has both names in brackets.
        return $"{type.Name.String.Split('`')[0]}.{(name.StartsWith('<') ? name.TrimStart('<').Split('>')[0] : name)}";
    }

    /// <summary>Replaces an F# closure in a location: <c>g@281.Invoke (A.fs:281)</c> becomes <c>A.fs:281</c>.</summary>
    public static string WithoutClosure(string location) =>
        location.Split(" (") is [var method, [.. var line, ')']] && method.Contains('@') ? line : location;
}
