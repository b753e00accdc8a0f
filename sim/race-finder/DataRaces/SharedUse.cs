using System.Globalization;
using Vigil.Sim.Engine;

namespace Vigil.Sim.RaceFinder;

/// <summary>How code uses what threads may share.</summary>
internal enum UseKind
{
    /// <summary>A read.</summary>
    Read,

    /// <summary>A write.</summary>
    Write,

    /// <summary>
    /// A volatile write, or an address for <see cref="Interlocked"/> or for an unknown use: threads may switch there,
    /// but it never races.
    /// </summary>
    Atomic,

    /// <summary>A volatile read.</summary>
    AtomicRead,

    /// <summary>A call of something that is thread-safe.</summary>
    Call,

    /// <summary>
    /// A read of an element, of a field of a struct, or through a reference. It never races, since it is not known
    /// exactly what it reads.
    /// </summary>
    MemoryRead,

    /// <summary>Such a write.</summary>
    MemoryWrite,

    /// <summary>No access, but a place for <see cref="ThreadCoverage"/>. Threads never switch there.</summary>
    Marker,
}

/// <summary>Whose code an assembly is.</summary>
internal enum CodeOwner
{
    /// <summary>Logging or dependency injection, which every application has and few have a bug in.</summary>
    Infrastructure,

    /// <summary>Any other package.</summary>
    Package,

    /// <summary>A project that the tests refer to.</summary>
    Project,

    /// <summary>The tests.</summary>
    Tests,
}

/// <summary>
/// A place in code that uses a field or the contents of a collection, or calls something thread-safe.
/// </summary>
/// <param name="what">Identifies the field, or the type of the collection.</param>
/// <param name="name">Its name as the author of the code knows it.</param>
/// <param name="kind">How it is used.</param>
/// <param name="where">The method and, where there are symbols, the line.</param>
internal sealed class SharedUse(string what, string name, UseKind kind, string where)
{
    private const string SitePrefix = "pause.";

    private static int s_count;

    private (IReadOnlySet<string>? Sites, bool IsIn) _lookedUp;

    /// <summary>A small positive number that no other use in this process has.</summary>
    public int Id { get; } = Interlocked.Increment(ref s_count);

    /// <summary>Identifies the field, or the type of the collection.</summary>
    public string What => what;

    /// <summary>Its name as the author of the code knows it.</summary>
    public string Name => name;

    /// <summary>How it is used.</summary>
    public UseKind Kind => kind;

    /// <summary>The method and, where there are symbols, the line.</summary>
    public string Where => where;

    /// <summary>True for the items of a collection, which a race can corrupt or lose; false for their number.</summary>
    public bool IsOfContents => Member.Length > 0 && LibraryTypes.TouchesContents(Member);

    /// <summary>Whether it reads or replaces a single item of a list, which leaves the other items intact.</summary>
    public bool IsOfSlot => what == LibraryTypes.List && Member is "get_Item" or "set_Item";

    /// <summary>The member that is called on an object of the base library; empty for any other access.</summary>
    public string Member { get; init; } = "";

    /// <summary>The field that it reads or writes as a whole, as reflection names it; null for any other use.</summary>
    public (string Class, string Name)? Field { get; init; }

    /// <summary>What it uses of a field through the field's address; null for any other access.</summary>
    public FieldParts? Parts { get; init; }

    /// <summary>Whether it enters a lock.</summary>
    public bool IsLock { get; } = name == ThreadSafeCalls.Lock;

    /// <summary>Whether it may run a database command.</summary>
    public bool IsCommand { get; } = what == DatabaseCalls.What;

    /// <summary>Whether the access depends on the run-time type of its object.</summary>
    public bool IsUnresolved { get; } = what == LibraryCalls.Unresolved;

    /// <summary>Whether it calls the base library, and the state that the call touches is unknown.</summary>
    public bool IsOpaque { get; } = what == LibraryCalls.Opaque;

    /// <summary>Whether it accesses a concurrent collection through an interface or as an argument.</summary>
    public bool IsOfConcurrentCollection { get; } = LibraryObjects.IsConcurrent(what);

    /// <summary><see cref="Where"/> for reports, without the generated name of an F# closure.</summary>
    public string Location => field ??= CodeName.WithoutClosure(where);

    /// <summary>Whose code it is in.</summary>
    public CodeOwner Owner { get; init; }

    /// <summary>True in the test's own projects, false in packages.</summary>
    public bool IsOwn => Owner >= CodeOwner.Project;

    /// <summary>Whether it says what it uses exactly enough to tell which steps depend on it.</summary>
    public bool IsExact => kind is not (UseKind.Call or UseKind.MemoryRead or UseKind.MemoryWrite);

    /// <summary>A small number that is the same for all uses of <see cref="What"/> in this process.</summary>
    public int Number { get; init; }

    /// <summary>The site of the choice whether to pause here. It is the same in every process.</summary>
    /// <remarks>Saved schedules contain it, so the hashed text must not change.</remarks>
    public string Site => field ??= SiteOf($"{what} {name} is {Verb} in {where}");

    /// <summary>False when it only reads.</summary>
    public bool MayWrite => kind is not (UseKind.Read or UseKind.AtomicRead or UseKind.MemoryRead);

    /// <summary>The kind of use as a participle.</summary>
    public string Verb => kind switch
    {
        UseKind.Read or UseKind.AtomicRead or UseKind.MemoryRead => "read",
        UseKind.Write or UseKind.MemoryWrite => "written",
        UseKind.Call when IsCommand => "run",
        UseKind.Call when IsLock => "entered",
        UseKind.Call => "called",
        _ => "used",
    };

    private FieldParts PartsOrWhole => Parts ?? (MayWrite ? FieldParts.Write("") : FieldParts.Read(""));

    /// <summary>Whether the site of a choice is the <see cref="Site"/> of a use.</summary>
    public static bool IsSite(string site) => site.StartsWith(SitePrefix, StringComparison.Ordinal);

    /// <summary>Whether its site is in a set that never changes. Fast when it is the same set as last time.</summary>
    public bool IsIn(IReadOnlySet<string> sites) =>
        (_lookedUp.Sites == sites ? _lookedUp : _lookedUp = (sites, sites.Contains(Site))).IsIn;

    /// <summary>Whether two threads race that do both at once.</summary>
    public bool RacesWith(SharedUse other) =>
        kind is UseKind.Read or UseKind.Write && other.Kind is UseKind.Read or UseKind.Write
        && (kind == UseKind.Write || other.Kind == UseKind.Write) && what == other.What
        && PartsOrWhole.ConflictsWith(other.PartsOrWhole);

    /// <inheritdoc/>
    /// <remarks>The default would go through a hook, at each use.</remarks>
    public override int GetHashCode() => Id;

    /// <inheritdoc/>
    public override bool Equals(object? obj) => ReferenceEquals(this, obj);

    /// <inheritdoc/>
    public override string ToString() => $"{name} is {Verb} in {Location}";

    private static string SiteOf(string text)
    {
        var hash = text.Aggregate(0UL, static (hash, letter) => StepId.Mix(hash, letter));
        return string.Create(CultureInfo.InvariantCulture, $"{SitePrefix}{hash >> 16:x12}");
    }
}
