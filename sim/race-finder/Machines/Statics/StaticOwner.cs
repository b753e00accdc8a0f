namespace Vigil.Sim.RaceFinder;

/// <summary>A process that has its own static fields: the test, or one start of a machine's program.</summary>
/// <param name="name">The name of the process in messages.</param>
internal sealed class StaticOwner(string name)
{
    private static int s_count;

    private readonly int _id = s_count++;

    /// <summary>The test, and each machine that shares its static fields. They last for all executions.</summary>
    public static StaticOwner Test { get; } = new("The test");

    /// <summary>The name of the process in messages.</summary>
    public string Name => name;

    /// <summary>Whether this is <see cref="Test"/>.</summary>
    public bool IsTest => this == Test;

    /// <inheritdoc/>
    /// <remarks>The default would go through a hook.</remarks>
    public override int GetHashCode() => _id;

    /// <inheritdoc/>
    public override bool Equals(object? obj) => ReferenceEquals(this, obj);
}
