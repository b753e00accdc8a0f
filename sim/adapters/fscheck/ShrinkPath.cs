namespace Vigil.Sim.FsCheck;

/// <summary>Records which cases fail while FsCheck shrinks an input, or leads FsCheck along a recording.</summary>
/// <remarks>A case is the part of a property that takes the time. A replay runs only the last failed case.</remarks>
/// <param name="recorded">The <see cref="Failed"/> cases of an earlier run; empty to run all cases.</param>
internal sealed class ShrinkPath(IReadOnlyList<int> recorded)
{
    private readonly List<int> _failed = [];
    private int _next;

    /// <summary>Gets the indexes of the failed cases, where 0 is the first case of the original input.</summary>
    public IReadOnlyList<int> Failed => _failed;

    /// <summary>Gets a value indicating whether a failure of the property is real, instead of only recorded.</summary>
    public bool IsConfirmed { get; private set; } = recorded.Count == 0;

    /// <summary>Notes that the property has run for a generated input.</summary>
    public void EndGeneratedInput() => _next = _failed.Count == 0 ? 0 : _next;

    /// <summary>Runs a case, unless a replay knows its result.</summary>
    /// <param name="run">Runs the case, and returns its violation or null.</param>
    /// <returns>The violation; null if the case passes.</returns>
    public string? Run(Func<string?> run)
    {
        var index = _next++;

        // An exception fails the case too.
        var hasFailed = true;
        var isRun = recorded is not [.., var last] || index == last;
        try
        {
            var violation = isRun ? run() : recorded.Contains(index) ? "The case failed in the recorded run." : null;
            hasFailed = violation is not null;
            return violation;
        }
        finally
        {
            IsConfirmed |= isRun && hasFailed;
            if (hasFailed)
            {
                _failed.Add(index);
            }
        }
    }
}
