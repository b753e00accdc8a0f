namespace Vigil.Properties.Threads;

/// <summary>Extensions for the tasks that operations return.</summary>
internal static class Calls
{
    /// <summary>Fails the test on an exception, which would otherwise count as the result of the call.</summary>
    public static async Task MustSucceedAsync(this Task call)
    {
        var failure = await Record.ExceptionAsync(() => call);
        Assert.True(failure is null, $"{failure}");
    }
}
