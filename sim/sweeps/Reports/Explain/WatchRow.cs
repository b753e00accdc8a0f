namespace Vigil.Sim.Sweeps;

/// <summary>One watch compared with the order of writes: the expected and the delivered events.</summary>
/// <param name="Id">The ID of the watch.</param>
/// <param name="Lane">The name of the client's process.</param>
/// <param name="Request">The watch's request.</param>
/// <param name="Begins">The moment at which it was requested.</param>
/// <param name="Expected">The expected events, in order.</param>
/// <param name="Delivered">The delivered items, in order.</param>
internal sealed record WatchRow(
    long Id,
    string Lane,
    string Request,
    int Begins,
    IReadOnlyList<ExpectedEvent> Expected,
    IReadOnlyList<DeliveredItem> Delivered);

/// <summary>A change that a watch should deliver.</summary>
/// <param name="Revision">The revision of the change.</param>
/// <param name="Text">A description.</param>
/// <param name="Key">The changed key.</param>
/// <param name="Mark">The label if it was never delivered; otherwise empty.</param>
/// <param name="Since">The moment that showed it; −1 for none.</param>
/// <param name="IsBroken">True when a violation refers to it.</param>
internal sealed record ExpectedEvent(long Revision, string Text, string Key, string Mark, int Since, bool IsBroken);

/// <summary>Something that a watch delivered.</summary>
/// <param name="Kind">The kind: event, progress, created, resumed or ended.</param>
/// <param name="Revision">The revision of the event or the response header.</param>
/// <param name="Text">A description.</param>
/// <param name="Key">The key of the event; empty for other items.</param>
/// <param name="Moment">The moment at which it was delivered.</param>
/// <param name="Mark">A short label for what is wrong; empty when nothing is.</param>
/// <param name="IsBroken">True when a violation refers to it.</param>
internal sealed record DeliveredItem(
    string Kind, long Revision, string Text, string Key, int Moment, string Mark, bool IsBroken);
