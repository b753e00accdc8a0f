using System.Reflection;
using FsCheck.Fluent;
using Vigil.Sim.Engine;
using Vigil.Sim.Testing;

namespace Vigil.Sim.Etcd;

/// <summary>Generates the arguments of a test method from the execution's seed.</summary>
internal static class TestArguments
{
    /// <summary>The bound of FsCheck's size parameter, which shrinking lowers.</summary>
    private const int SizeBound = 21;

    private static readonly ValueText Text = new(static value => $"{value}");

    /// <summary>Returns a function for each parameter.</summary>
    /// <exception cref="ArgumentException">The parameters are invalid.</exception>
    public static Func<SimEtcd, object?>[] Of(MethodInfo method, Type[] arbitraries)
    {
        var parameters = method.GetParameters();
        if (!Array.Exists(parameters, static parameter => parameter.ParameterType == typeof(SimEtcd)))
        {
            throw new ArgumentException($"{method.Name} has [EtcdProperty], so it needs a parameter of type SimEtcd.");
        }

        return Array.ConvertAll(parameters, parameter => Of(parameter, arbitraries));
    }

    private static Func<SimEtcd, object?> Of(ParameterInfo parameter, Type[] arbitraries)
    {
        var type = parameter.ParameterType;
        if (type == typeof(SimEtcd) || type == typeof(SimWorld))
        {
            return etcd => type == typeof(SimEtcd) ? etcd : etcd.World;
        }

        if (parameter.GetCustomAttribute<KeysAttribute>() is { } keys)
        {
            var scripts = type == typeof(EtcdScript)
                ? new ScriptGenerator(keys.Prefix, keys.Names, keys.Values)
                : throw new ArgumentException($"{parameter.Name} has [Keys], so its type must be EtcdScript.");
            return etcd => scripts.Generate(etcd.World);
        }

        if (type == typeof(EtcdScript) && !arbitraries.Any(GeneratesScripts))
        {
            throw new ArgumentException(
                $"The script needs the prefix of your keys: [Keys(\"prefix/\")] EtcdScript {parameter.Name}.");
        }

        var generator = arbitraries.Aggregate(ArbMap.Default, static (map, its) => map.Merge(its))
            .ArbFor(type).Generator;
        return etcd =>
        {
            var size = etcd.World.Choose($"{parameter.Name}.size", SizeBound);
            var value = ScriptGenerator.Sample(generator, etcd.World, $"{parameter.Name}.seed", size);
            etcd.World.Log(TestExecution.Name, () => $"{parameter.Name} = {Text.Of(value)}");
            return value;
        };
    }

    private static bool GeneratesScripts(Type arbitraries) => arbitraries.GetMethods()
        .Any(static method => method.ReturnType.IsAssignableTo(typeof(global::FsCheck.Arbitrary<EtcdScript>)));
}
