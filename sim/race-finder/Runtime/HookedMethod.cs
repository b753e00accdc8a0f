using System.Runtime.InteropServices;

namespace Vigil.Sim.RaceFinder;

/// <summary>A method of .NET that calls the controller.</summary>
/// <param name="Type">The full name of its type.</param>
/// <param name="Name">Its name.</param>
/// <param name="Hook">The method of the controller.</param>
/// <param name="Arguments">The indexes of the arguments to pass on. In an instance method, 0 is the instance.</param>
internal sealed record HookedMethod(string Type, string Name, string Hook, params int[] Arguments)
{
    /// <summary>The index of an argument that stands for the method's result, in a hook at its end.</summary>
    public const int Result = -1;

    /// <summary>The types of its parameters if it has overloads; otherwise null.</summary>
    public string[]? Parameters { get; init; }

    /// <summary>The major versions of .NET that it is hooked in.</summary>
    public (int First, int Last) Versions { get; init; } = (0, int.MaxValue);

    /// <summary>The only operating system that it is hooked on; null for all.</summary>
    public OSPlatform? Platform { get; init; }

    /// <summary>True to call the hook at the end of the method.</summary>
    public bool IsAtEnd { get; init; }

    /// <summary>True to ignore the result of a hook that is called at the beginning.</summary>
    public bool IgnoresAnswer { get; init; }

    /// <summary>True to replace the argument with the result of the hook.</summary>
    public bool ReplacesArgument { get; init; }

    /// <summary>True to replace the method's result with that of a hook at its end.</summary>
    public bool ReplacesResult { get; init; }

    /// <summary>Whether the method is hooked in a major version of .NET on this operating system.</summary>
    public bool AppliesTo(int version) => version >= Versions.First && version <= Versions.Last
        && (Platform is not { } platform || RuntimeInformation.IsOSPlatform(platform));

    public override string ToString() =>
        $"{Type}.{Name}" + (Parameters is null ? "" : $"({string.Join(", ", Parameters)})");
}
