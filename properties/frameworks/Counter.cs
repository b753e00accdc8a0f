namespace Vigil.Properties.Frameworks;

/// <summary>Loses an update.</summary>
internal static class Counter
{
    public static async Task<int> CountTwiceAsync()
    {
        var count = 0;
        await Task.WhenAll(Task.Run(() => count++), Task.Run(() => count++));
        return count;
    }
}
