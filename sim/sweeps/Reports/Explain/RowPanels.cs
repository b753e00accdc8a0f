using Vigil.Sim.Engine;
using Vigil.Sim.Harness;

namespace Vigil.Sim.Sweeps;

/// <summary>The part of a page that shows stores and consumers, if no order of writes tells their state.</summary>
/// <param name="Changes">Each new value of a row, in order.</param>
internal sealed record RowPanels(IReadOnlyList<RowChange> Changes) : IPanels
{
    string IPanels.Name => "rows";

    string IPanels.Script => PageWriter.Read(typeof(RowPanels).Assembly, "rows.js");

    string IPanels.Style => PageWriter.Read(typeof(RowPanels).Assembly, "rows.css");

    /// <summary>Collects the rows among the facts of an execution; null if there are none.</summary>
    public static RowPanels? Of(IEnumerable<(int Moment, object Fact)> facts)
    {
        var changes = facts.Select(static one => one.Fact is StateRow row ? new RowChange(one.Moment, row) : null)
            .OfType<RowChange>()
            .GroupBy(static change => (change.Moment, change.Row.Owner, change.Row.Name))
            .Select(static values => values.Last()).ToList();
        return changes is [] ? null : new RowPanels(changes);
    }
}

/// <summary>The value of a row from a moment on.</summary>
internal sealed record RowChange(int Moment, StateRow Row);
