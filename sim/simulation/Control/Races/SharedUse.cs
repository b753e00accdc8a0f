namespace Vigil.Sim.Control.Races;

/// <summary>How code uses what threads may share.</summary>
internal enum UseKind
{
    /// <summary>A read.</summary>
    Read,

    /// <summary>A write.</summary>
    Write,

    /// <summary>
    /// A volatile access, or one that takes the address, as for <see cref="Interlocked"/>: threads may switch there,
    /// but it never races.
    /// </summary>
    Atomic,
}

/// <summary>A place in code that uses a field, or the contents of a collection.</summary>
/// <param name="What">Identifies the field, or the type of the collection.</param>
/// <param name="Name">Its name as the author of the code knows it.</param>
/// <param name="Kind">How it is used.</param>
/// <param name="Where">The method and, where there are symbols, the line.</param>
internal sealed record SharedUse(string What, string Name, UseKind Kind, string Where)
{
    /// <summary>Whether two threads race that do both at once.</summary>
    public bool RacesWith(SharedUse other) =>
        What == other.What
        && Kind != UseKind.Atomic && other.Kind != UseKind.Atomic
        && (Kind == UseKind.Write || other.Kind == UseKind.Write);

    /// <inheritdoc/>
    public override string ToString() => $"{Name} is {Verb} in {Where}";

    /// <summary>The kind of use as a participle.</summary>
    public string Verb => Kind switch
    {
        UseKind.Read => "read",
        UseKind.Write => "written",
        _ => "used",
    };
}
