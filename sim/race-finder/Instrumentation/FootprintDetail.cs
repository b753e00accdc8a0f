namespace Vigil.Sim.RaceFinder;

/// <summary>How much is recorded about what steps touch.</summary>
internal enum FootprintDetail
{
    /// <summary>Nothing, because nothing needs it: each step touches the memory of its process.</summary>
    None,

    /// <summary>
    /// What the hooks see, for strategies that look for conflicts between steps. Each step also counts as writing the
    /// memory of its process, so no two can be reordered.
    /// </summary>
    Hooks,

    /// <summary>
    /// Everything: code reports what it touches, or that it does something that can't be seen. Other steps can be
    /// reordered if they have nothing in common.
    /// </summary>
    Code,
}
