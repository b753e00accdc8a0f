using Vigil.Client;

namespace Vigil.Properties.Sequential.Targets;

/// <summary>The position of a reader's last response, and the revision at which the model resumes after it.</summary>
internal sealed record KeptPosition(string Text, long Next)
{
    /// <summary>Reads the position from its text, as a service does that gets it back from a browser.</summary>
    public WatchPosition Parse() => WatchPosition.Parse(Text);
}
