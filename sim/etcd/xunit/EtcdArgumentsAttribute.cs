using System.Reflection;
using Vigil.Sim.RaceFinder;
using Vigil.Sim.Testing;

namespace Vigil.Sim.Etcd;

/// <summary>Creates the arguments of a <c>[Simulated]</c> test that takes a <see cref="SimEtcd"/>.</summary>
[AttributeUsage(AttributeTargets.Class)]
internal sealed class EtcdArgumentsAttribute : ArgumentSourceAttribute
{
    /// <inheritdoc/>
    public override bool Serves(MethodInfo test) =>
        !test.CustomAttributes.Any(static one => one.AttributeType.IsAssignableTo(typeof(IEtcdProperty)));

    /// <inheritdoc/>
    public override async Task<object?[]> CreateAsync(SimWorld world, MethodInfo test)
    {
        var options = test.GetParameters().Select(static one => one.GetCustomAttribute<EtcdOptionsAttribute>())
            .FirstOrDefault(static one => one is not null) ?? new EtcdOptionsAttribute();
        var arguments = TestArguments.Of(test, options.Arbitrary);
        var etcd = await SimEtcd.StartAsync(world, options.ToOptions());
        return Array.ConvertAll(arguments, generate => generate(etcd));
    }
}
