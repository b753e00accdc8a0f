namespace Vigil.Server;

/// <summary>Marks a connection whose client certificate was verified.</summary>
/// <param name="CommonName">The common name of the certificate's subject; null if it has none.</param>
internal sealed record VerifiedClient(string? CommonName);
