using System.Security.Cryptography.X509Certificates;

namespace Vigil.Server.Hosting.Tls;

/// <summary>Warns once about each problem with the validity period of this member's certificate. Thread-safe.</summary>
/// <param name="file">The certificate's file; null for a self-signed one, about which there are no warnings.</param>
/// <param name="time">The clock; wall-clock time matters.</param>
internal sealed class CertificateTerm(string? file, TimeProvider time)
{
    /// <summary>The time before the expiry at which the warning starts.</summary>
    private static readonly TimeSpan Notice = TimeSpan.FromDays(30);

    private const string Remedy = "Replace the file: it is reloaded without a restart.";

    private string? _said;

    /// <summary>Checks the current certificate.</summary>
    /// <returns>A warning; null if there is none that was not returned before.</returns>
    public string? Look(X509Certificate2 certificate)
    {
        var found = file is null ? null : FindProblem(certificate);
        return Interlocked.Exchange(ref _said, found) == found ? null : found;
    }

    private string? FindProblem(X509Certificate2 certificate)
    {
        var now = time.GetUtcNow().UtcDateTime;
        var (from, until) = (certificate.NotBefore.ToUniversalTime(), certificate.NotAfter.ToUniversalTime());
        return now < from ? $"The certificate in {file} is not valid before {from:u}, and is rejected until then: check"
                + " this machine's clock."
            : now > until ? $"The certificate in {file} expired at {until:u}, and is rejected. {Remedy}"
            : until - now < Notice ? $"The certificate in {file} expires at {until:u}. {Remedy}"
            : null;
    }
}
