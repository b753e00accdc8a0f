using System.Globalization;

namespace Vigil.Sim.Harness;

/// <summary>The names of server processes, which distinguish them from clients.</summary>
internal static class ServerNames
{
    /// <summary>The name of a single in-memory server.</summary>
    public const string Single = "server";

    private const string Member = "member-";

    /// <summary>The name of a member.</summary>
    /// <param name="place">The member's index, from 0; initial members come first.</param>
    public static string OfMember(int place) => $"{Member}{place + 1}";

    /// <summary>The index of the member with a name; the inverse of <see cref="OfMember"/>.</summary>
    public static int PlaceOf(string name) =>
        int.Parse(name.AsSpan(Member.Length), NumberStyles.None, CultureInfo.InvariantCulture) - 1;

    /// <summary>Whether the name is a server's.</summary>
    public static bool Contains(string name) => name == Single || name.StartsWith(Member, StringComparison.Ordinal);

    /// <summary>
    /// The server at which events without an origin are displayed: the only server, or the first member.
    /// </summary>
    public static string First(WorldOptions world) => world.Members == 0 ? Single : OfMember(0);

    /// <summary>The name to use in text for people.</summary>
    public static string Called(string name) => name == Single ? "the server" : name;
}
