using Vigil.Model;
using Vigil.Sim.Engine;

namespace Vigil.Sim.Sweeps;

/// <summary>The parts of a page that show the store's revisions and content, and what watches delivered.</summary>
/// <param name="IsCertified">True when an order of writes was found that explains every response.</param>
/// <param name="Revisions">The revisions in order.</param>
/// <param name="Watches">The watches.</param>
internal sealed record StorePanels(
    bool IsCertified, IReadOnlyList<PageRevision> Revisions, IReadOnlyList<WatchRow> Watches) : IPanels
{
    string IPanels.Name => "store";

    string IPanels.Script => PageWriter.Read(typeof(StorePanels).Assembly, "state.js", "matrix.js");

    string IPanels.Style => PageWriter.Read(typeof(StorePanels).Assembly, "store.css");
}

/// <summary>A revision in the order of the writes.</summary>
/// <param name="Revision">Its number.</param>
/// <param name="Writer">Describes the operation that created it; may be empty.</param>
/// <param name="Moment">The moment at which it was created, at the latest.</param>
/// <param name="Changes">The changes that it made.</param>
internal sealed record PageRevision(long Revision, string Writer, int Moment, IReadOnlyList<PageChange> Changes)
{
    /// <summary>The moment at which a reset of the store removes it; null for never.</summary>
    public int? Lost { get; init; }
}

/// <summary>A change of a key.</summary>
/// <param name="Key">The key.</param>
/// <param name="IsPut">False for a deletion.</param>
/// <param name="Value">The value after the change.</param>
/// <param name="Version">The version after the change.</param>
/// <param name="Create">The create_revision.</param>
/// <param name="Text">A description.</param>
internal sealed record PageChange(string Key, bool IsPut, string Value, long Version, long Create, string Text)
{
    /// <summary>Describes a change of the model.</summary>
    public static PageChange Of(Change change) => new(
        change.Kv.Key.ToString(),
        change.Type == ChangeType.Put,
        PageData.Cut(change.Kv.Value.ToString()),
        change.Kv.Version,
        change.Kv.CreateRevision,
        EventText.Of(change.Type, change.Kv));
}
