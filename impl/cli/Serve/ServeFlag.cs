using System.CommandLine;
using System.Globalization;
using System.Numerics;
using Vigil.Cli.Go;

namespace Vigil.Cli.Serve;

/// <summary>Creates flags of <c>serve</c> with default values, and reads them.</summary>
internal static class ServeFlag
{
    public static Option<string> Text(string name, string description, string otherwise, string? helpName = null) =>
        new(name) { Description = description, DefaultValueFactory = _ => otherwise, HelpName = helpName };

    public static Option<T> Number<T>(string name, string description, T otherwise, string? helpName = null)
        where T : struct, INumber<T> => new(name)
        {
            Description = description,
            DefaultValueFactory = _ => otherwise,
            HelpName = helpName,
            CustomParser = result =>
            {
                var text = result.Tokens[0].Value;
                if (!T.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var number))
                {
                    result.AddError(
                        $"""invalid argument "{text}" for "{name}" flag: it is not a number, or it is too large""");
                }

                return number;
            },
        };

    /// <exception cref="CliException">The text is not a duration above zero.</exception>
    public static TimeSpan Duration(string flag, string text) => GoDuration.Parse(flag, text, ExitCodes.BadFlag);

    /// <exception cref="CliException">The value is 0 or below.</exception>
    public static long AtLeastOne(string flag, long value) =>
        value > 0
            ? value
            : throw CliException.BadFlag($"""invalid argument "{value}" for "{flag}" flag: it must be above 0""");
}
