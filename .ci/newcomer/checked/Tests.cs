using Vigil.Samples.Simulated;
using Vigil.Sim.Control;
using Xunit;

public sealed class Tests
{
    [Fact]
    public Task The_last_text_is_saved() => Schedules.CheckAsync(async () =>
    {
        var letter = new Autosave(isFixed: false);
        letter.Write("Dear");
        letter.Write("Dear Ada,");
        await letter.FinishAsync();
        Assert.Equal("Dear Ada,", letter.Saved);
    });
}
