using System.Reflection;
using System.Runtime.CompilerServices;
using System.Runtime.Loader;
using Vigil.Client;
using Vigil.Core;
using Vigil.Server;
using Vigil.Sim.RaceFinder;
using Xunit;

namespace Vigil.Tests.Sim.Control;

/// <summary>Assemblies rewritten for race detection are still valid: .NET compiles every method.</summary>
[Trait("Category", "Slow")]
public sealed class RewritingTests
{
    private const BindingFlags All = BindingFlags.Instance | BindingFlags.Static | BindingFlags.Public
        | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    [Theory]
    [InlineData(typeof(WatchableStore), false)]
    [InlineData(typeof(WatchableStore), true)]
    [InlineData(typeof(ICluster), false)]
    [InlineData(typeof(ICluster), true)]
    [InlineData(typeof(VigilClient), false)]
    [InlineData(typeof(VigilClient), true)]
    [InlineData(typeof(Seams.LongTimers), false)]
    [InlineData(typeof(Seams.LongTimers), true)]
    public void Every_rewritten_method_compiles(Type ofAssembly, bool tellsAll) =>
        AssertCompiles(ofAssembly.Assembly.Location, tellsAll);

    [Theory]
    [InlineData("FSharp.Core")]
    [InlineData("FsCheck")]
    [InlineData("Microsoft.CodeAnalysis")]
    [InlineData("BouncyCastle.Cryptography")]
    [InlineData("dnlib")]
    [InlineData("Microsoft.AspNetCore.Server.Kestrel.Core")]
    [Trait("Category", "Long")]
    public void Every_method_of_a_large_assembly_compiles_as_user_code(string name)
    {
        AssertCompiles(Assembly.Load(name).Location, tellsAll: false);
        AssertCompiles(Assembly.Load(name).Location, tellsAll: true);
    }

    private static void AssertCompiles(string path, bool tellsAll)
    {
        var references = new ReferenceResolver([AppContext.BaseDirectory, .. TestLoadContext.Frameworks]);
        var context = new AssemblyLoadContext("rewritten");
        var changes = new Rewriting(ReportsUses: true, tellsAll, IsIsolated: tellsAll ? null : static _ => true);
        var (assembly, _, _) =
            SharedUseWriter.Rewrite(path, first: 0, "unused.pdb", CodeOwner.Tests, changes, references);
        var methods = context.LoadFromStream(new MemoryStream(assembly)).GetTypes()
            .Select(Close)
            .OfType<Type>()
            .SelectMany(static type => type.GetMembers(All).OfType<MethodBase>())
            .Where(static method => !method.IsAbstract && !method.ContainsGenericParameters)

            // Delegate methods are implemented by the runtime, which doesn't support every signature.
            .Where(static method => !method.MethodImplementationFlags.HasFlag(MethodImplAttributes.Runtime))

            // Functions of the system have no body here.
            .Where(static method => !method.Attributes.HasFlag(MethodAttributes.PinvokeImpl))
            .ToList();
        Assert.NotEmpty(methods);
        Assert.All(methods, static method => RuntimeHelpers.PrepareMethod(
            method.MethodHandle,
            [.. method.DeclaringType?.GenericTypeArguments.Select(static one => one.TypeHandle) ?? []]));
    }

    /// <summary>Closes a generic type with some type arguments; null if its constraints need others.</summary>
    private static Type? Close(Type type)
    {
        try
        {
            return type.ContainsGenericParameters
                ? type.MakeGenericType(Array.ConvertAll(type.GetGenericArguments(), static _ => typeof(string)))
                : type;
        }
        catch (ArgumentException)
        {
            return null;
        }
    }
}
