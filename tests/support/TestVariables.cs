namespace Vigil.Tests.Support;

/// <summary>The environment variables of this repository's tests. The command reference shows these comments.</summary>
internal static class TestVariables
{
    /// <summary>The first seed of each sweep and property test, or <c>fresh</c> for a random seed.</summary>
    public const string Seed = "VIGIL_SIM_SEED";

    /// <summary>
    /// A multiplier, such as <c>10</c>, for the executions of each sweep and for the cases of each property test.
    /// </summary>
    public const string Scale = "VIGIL_SIM_SCALE";

    /// <summary>
    /// A fixed number of executions for each sweep, however expensive the sweep is. It also multiplies the cases of
    /// each property test by its value divided by 10,000. It overrides <c>VIGIL_SIM_SCALE</c>.
    /// </summary>
    public const string Executions = "VIGIL_SIM_EXECUTIONS";

    /// <summary>The time limit of each sweep and property test, in seconds.</summary>
    public const string Seconds = "VIGIL_SIM_SECONDS";

    /// <summary>The search strategy of each sweep and concurrent case, such as <c>Pct3</c>.</summary>
    public const string Strategy = "VIGIL_SIM_STRATEGY";

    /// <summary>
    /// The part of each sweep and property test to run. For example, <c>2/4</c> is the second of four parts.
    /// </summary>
    public const string Shard = "VIGIL_SIM_SHARD";

    /// <summary>The seeded bug to enable in the property tests.</summary>
    public const string Mutant = "VIGIL_SIM_MUTANT";

    /// <summary>The <c>vigil.dll</c> that the tests with real processes start, instead of the current build.</summary>
    public const string Server = "VIGIL_SIM_SERVER";

    /// <summary>The Chromium executable for the browser tests, if it isn't on the <c>PATH</c>.</summary>
    public const string Chromium = "VIGIL_CHROMIUM";

    /// <summary>An etcd executable of version 3.5 or later, if the one on the <c>PATH</c> is older.</summary>
    public const string NewerEtcd = "VIGIL_NEWER_ETCD";

    /// <summary>The number of leader transfers under which locks are tested. The default is 10.</summary>
    public const string Transfers = "VIGIL_TRANSFERS";

    /// <summary>If <c>1</c>, the tests overwrite the scenario transcripts and the command reference.</summary>
    public const string AcceptTranscripts = "VIGIL_ACCEPT_TRANSCRIPTS";

    /// <summary>Gets a value that indicates whether tests overwrite the files that they compare.</summary>
    public static bool AcceptsTranscripts => Environment.GetEnvironmentVariable(AcceptTranscripts) == "1";
}
