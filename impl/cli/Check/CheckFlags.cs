using System.CommandLine;

namespace Vigil.Cli.Check;

/// <summary>The common flags of the checks.</summary>
internal sealed class CheckFlags(string prefix)
{
    private readonly Option<string> _load = new("--load")
    {
        Description = "The size of the workload: s (small), m (medium), l (large) or xl (extra large)",
        DefaultValueFactory = _ => "s",
        HelpName = "size",
    };

    private readonly Option<string> _prefix = new("--prefix")
    {
        Description = "The prefix of the check's keys, which are deleted afterward",
        DefaultValueFactory = _ => prefix,
    };

    private readonly Option<bool> _compact = Flag.Create("--auto-compact", "Compact the store after the check");
    private readonly Option<bool> _defrag = Flag.Create("--auto-defrag", "Defragment the servers after the check");

    public void AddTo(Command command)
    {
        Option[] options = [_load, _prefix, _compact, _defrag];
        foreach (var option in options)
        {
            command.Options.Add(option);
        }
    }

    public CheckLoad Load(ParseResult parsed) => CheckLoad.Parse(parsed.GetRequiredValue(_load));

    public string Prefix(ParseResult parsed) => parsed.GetRequiredValue(_prefix);

    public bool IsToCompact(ParseResult parsed) => parsed.GetValue(_compact);

    public bool IsToDefrag(ParseResult parsed) => parsed.GetValue(_defrag);
}
