namespace Vigil.Sim.Engine;

/// <summary>Describes the routes of a network fault in as few trace lines as possible.</summary>
internal static class RouteDescriptions
{
    /// <summary>Returns a phrase, such as "to and from b, c", for each group of senders with equal receivers.</summary>
    /// <returns>The phrases, each with the machine on whose line it stands.</returns>
    public static IEnumerable<(string Machine, string Description)> Of(IEnumerable<Route> routes)
    {
        var remaining = routes.ToList();
        while (remaining.Count > 0)
        {
            var machine = remaining[0].From;
            var receivers = ReceiversOf(machine).ToHashSet(StringComparer.Ordinal);
            var senders = remaining.Select(static route => route.From).Distinct()
                .Where(sender => receivers.SetEquals(ReceiversOf(sender))).ToList();
            var outbound = senders.SelectMany(sender => Route.Outbound(sender, receivers)).ToList();
            var inbound = senders.SelectMany(sender => Route.Inbound(sender, receivers)).ToList();
            var isBothWays = inbound.TrueForAll(remaining.Contains);
            remaining.RemoveAll(route => outbound.Contains(route) || (isBothWays && inbound.Contains(route)));

            var (near, far) = (List(senders), List(receivers));
            yield return (machine, (senders.Count, isBothWays) switch
            {
                (1, false) => $"to {far}",
                (1, true) => $"to and from {far}",
                (_, false) => $"from {near} to {far}",
                (_, true) => $"between {{{near}}} and {{{far}}}",
            });
        }

        IEnumerable<string> ReceiversOf(string sender) =>
            remaining.Where(route => route.From == sender).Select(static route => route.To);
    }

    private static string List(IEnumerable<string> names) => string.Join(", ", names.Order(StringComparer.Ordinal));
}
