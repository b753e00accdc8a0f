using System.ComponentModel;
using NSubstitute;
using Xunit;

namespace Vigil.Samples.Packages.Reports;

/// <summary>
/// github.com/nsubstitute/NSubstitute/pull/563: a handler is lost if two threads subscribe to an event at once.
/// </summary>
public sealed class SubscriberTests
{
    [Fact]
    public async Task An_event_of_a_substitute_reaches_both_subscribers()
    {
        var component = Substitute.For<IComponent>();
        var calls = 0;
        await Task.WhenAll(
            Task.Run(() => component.Disposed += (_, _) => calls++),
            Task.Run(() => component.Disposed += (_, _) => calls++));
        component.Disposed += Raise.Event();
        Assert.Equal(2, calls);
    }
}
