using System.CommandLine;
using System.CommandLine.Parsing;

namespace Vigil.Sim.Cli;

/// <summary>Refuses options where they would have no effect, so that none is ignored silently.</summary>
internal static class OptionRules
{
    /// <summary>Refuses options that are given without another option or argument.</summary>
    /// <param name="command">The command.</param>
    /// <param name="needed">What they need.</param>
    /// <param name="why">The end of the error message, after the option's name.</param>
    /// <param name="options">The options.</param>
    public static void Needs(this Command command, Symbol needed, string why, params Option[] options) =>
        Refuse(command, result => !IsGiven(result, needed), why, options);

    /// <summary>Refuses options that are given together with another option or argument.</summary>
    /// <param name="command">The command.</param>
    /// <param name="other">What excludes them.</param>
    /// <param name="why">The end of the error message, after the option's name.</param>
    /// <param name="options">The options.</param>
    public static void Excludes(this Command command, Symbol other, string why, params Option[] options) =>
        Refuse(command, result => IsGiven(result, other), why, options);

    private static void Refuse(Command command, Func<CommandResult, bool> applies, string why, Option[] options) =>
        command.Validators.Add(result =>
        {
            if (applies(result) && Array.Find(options, option => IsGiven(result, option)) is { } option)
            {
                result.AddError($"{option.Name} {why}");
            }
        });

    private static bool IsGiven(CommandResult result, Symbol symbol) => symbol switch
    {
        Option<bool> option => result.GetResult(option) is { Implicit: false } && result.GetValue(option),
        Option option => result.GetResult(option) is { Implicit: false },
        Argument argument => result.GetResult(argument) is { Tokens.Count: > 0 },
        _ => false,
    };
}
