using System.Globalization;

namespace Vigil.Sim.Mutants;

/// <summary>The source of the switch, a class that only exists in builds with mutants or deliberate bugs.</summary>
internal static class SwitchSource
{
    public const string FileName = "MutantSwitch.cs";

    /// <summary>The source for concurrency mutants. It has no mutable field at which a thread is preempted.</summary>
    public const string OfConcurrency = """
        namespace Vigil.Seams;

        public static class MutantSwitch
        {
            private static readonly int Active =
                int.Parse(System.Environment.GetEnvironmentVariable("VIGIL_SCORE_MUTANT") ?? "0");

            public static bool IsOn(int id) => Active == id;
        }
        """;

    private const string Text = """
        namespace Vigil.Seams;

        /// <summary>Selects the active mutant of this build.</summary>
        public static class MutantSwitch
        {
            /// <summary>The names of the deliberate bugs; the first has the number 1.</summary>
            public static readonly string[] Names = [/*names*/];

            /// <summary>
            /// The number of the mutant that is active in this thread; 0 for that of the process.
            /// </summary>
            [System.ThreadStatic]
            public static int Mine;

            /// <summary>
            /// The number of the active mutant of this process; 0 for none. Only set it while nothing is running.
            /// </summary>
            public static int Active/*active*/;

            /// <summary>Records by number which mutants were reached; null to disable recording.</summary>
            public static bool[]? Reached;

            /// <summary>Returns whether a mutant is active.</summary>
            [System.Runtime.CompilerServices.MethodImpl(
                System.Runtime.CompilerServices.MethodImplOptions.AggressiveInlining)]
            public static bool IsOn(int id)
            {
                if (Reached is { } reached)
                {
                    reached[id] = true;
                }

                return (Mine == 0 ? Active : Mine) == id;
            }
        }
        """;

    /// <summary>The source for a score, whose unit tests get their mutant from the environment.</summary>
    public static string OfScore => With([]).Replace(
        "/*active*/",
        """ = int.Parse(System.Environment.GetEnvironmentVariable("VIGIL_SCORE_MUTANT") ?? "0")""",
        StringComparison.Ordinal);

    /// <summary>The source, with the names of deliberate bugs.</summary>
    public static string With(IEnumerable<string> names) =>
        Text.Replace(
            "/*names*/", string.Join(", ", names.Select(static name => $"\"{name}\"")), StringComparison.Ordinal);

    /// <summary>An expression that is true while a mutant is active.</summary>
    public static string IsOn(int id) =>
        $"global::Vigil.Seams.MutantSwitch.IsOn({id.ToString(CultureInfo.InvariantCulture)})";
}
