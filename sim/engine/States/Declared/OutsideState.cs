using System.Reflection;

namespace Vigil.Sim.Engine;

/// <summary>The static fields and captured variables that a system's code uses. No state includes them.</summary>
internal sealed class OutsideState
{
    private readonly SystemFields _fields;
    private readonly List<FieldInfo> _statics;
    private readonly List<object> _closures;

    /// <param name="code">The functions that create the system and run its actions.</param>
    /// <param name="rules">Says which fields are ignored.</param>
    public OutsideState(IEnumerable<Delegate> code, HashRules rules)
    {
        var functions = code.SelectMany(Unwrap).ToList();
        _fields = new SystemFields(rules);
        _closures = [.. functions.Select(static function => function.Target).OfType<object>()];
        _statics =
        [
            .. ReachableCode.ListUses([.. functions.Select(static function => function.Method)])
                .Select(static use => use.Member).OfType<FieldInfo>().Distinct()
                .Where(field => field is { IsStatic: true, DeclaringType: { ContainsGenericParameters: false } owner }
                    && !owner.Name.StartsWith('<') && !CodeNames.IsOfFramework(owner)
                    && !rules.IsConstant(owner) && !rules.IsIgnored(field)),
        ];
    }

    /// <summary>Runs a step, and lists what it has changed; empty for nothing.</summary>
    public string DescribeChanges(Action step)
    {
        var before = Read();
        step();
        return SystemFields.DescribeChanges(before, Read());
    }

    /// <summary>Finds the user's functions inside those that adapt them to the search.</summary>
    private static IEnumerable<Delegate> Unwrap(Delegate function) =>
        function.Method.Module != typeof(OutsideState).Module ? [function]
        : function.Target is not { } closure ? []
        : closure.GetType().GetFields(HashRules.Declared)
            .Select(field => field.GetValue(closure)).OfType<Delegate>().SelectMany(Unwrap);

    private static object? ValueOf(FieldInfo field)
    {
        try
        {
            return field.GetValue(null);
        }
        catch (TargetInvocationException failure) when (failure.InnerException is TypeInitializationException)
        {
            // No step has used this class, or it would have failed.
            return null;
        }
    }

    private Dictionary<string, string> Read() => _statics
        .SelectMany(field => _fields.Read(ValueOf(field), $"{field.DeclaringType?.Name}.{HashRules.NameOf(field)}"))
        .Concat(_closures.SelectMany(closure => _fields.Read(closure)))
        .DistinctBy(static value => value.Key)
        .ToDictionary();
}
