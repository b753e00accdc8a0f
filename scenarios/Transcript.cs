using System.Runtime.CompilerServices;
using Vigil.Tests.Support;

namespace Vigil.Scenarios;

/// <summary>Compares transcripts with the accepted ones, which are in <c>transcripts</c>.</summary>
internal static class Transcript
{
    /// <summary>
    /// Compares a transcript. If it differs, the new one is written beside the accepted one, as <c>.received.txt</c>;
    /// with <c>VIGIL_ACCEPT_TRANSCRIPTS=1</c> it replaces it.
    /// </summary>
    /// <param name="name">The name of the transcript.</param>
    /// <param name="text">The transcript.</param>
    public static Task MatchesAsync(string name, string text)
    {
        var settings = new VerifySettings();
        settings.UseDirectory(Path.Combine(Stories.Folder, "transcripts"));
        settings.UseFileName(name);
        settings.DisableDiff();
        if (TestVariables.AcceptsTranscripts)
        {
            settings.AutoVerify(includeBuildServer: false);
        }

        return Verifier.Verify(text, settings);
    }

    [ModuleInitializer]
    internal static void WritePlainFiles() => VerifierSettings.UseUtf8NoBom();
}
