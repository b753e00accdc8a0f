namespace Vigil.Model;

/// <summary>Grants a lease. Does not create a revision.</summary>
/// <param name="Id">The lease ID; must not be 0 or in use.</param>
/// <param name="Seconds">
/// The TTL in seconds. Values below <see cref="MinSeconds"/> are raised to it; values above <see cref="SecondsMax"/>
/// are refused.
/// </param>
internal sealed record LeaseGrantRequest(long Id, long Seconds) : Request
{
    /// <summary>The smallest TTL that is granted, in seconds.</summary>
    public const long MinSeconds = 2;

    /// <summary>The largest TTL that may be requested, in seconds.</summary>
    public const long SecondsMax = 9_000_000_000;

    /// <summary>A readable form for reports.</summary>
    public override string ToString() => $"grant lease {Id} for {Seconds} s";
}

/// <summary>
/// Revokes a lease and deletes its keys in key order at one revision. Creates no revision when the lease has no keys.
/// </summary>
/// <param name="Id">The lease ID.</param>
internal sealed record LeaseRevokeRequest(long Id) : Request
{
    /// <summary>A readable form for reports.</summary>
    public override string ToString() => $"revoke lease {Id}";
}

/// <summary>
/// Renews a lease for its full TTL. The model has no clock: it only reports whether the lease exists.
/// </summary>
/// <param name="Id">The lease ID.</param>
internal sealed record LeaseKeepAliveRequest(long Id) : Request
{
    /// <summary>A readable form for reports.</summary>
    public override string ToString() => $"keep lease {Id} alive";
}
