using System.Reactive.Linq;
using System.Reactive.Subjects;
using System.Reactive.Threading.Tasks;
using Xunit;

namespace Vigil.Samples.Packages.Reports;

/// <summary>
/// github.com/dotnet/reactive/issues/1493: a value is lost if it arrives just when the one before it is due.
/// </summary>
public sealed class ThrottleTests
{
    [Fact]
    public async Task The_last_value_passes_a_throttle()
    {
        using var source = new Subject<int>();
        var last = source.Throttle(TimeSpan.Zero).FirstAsync(value => value != 1).ToTask();

        // The throttle passes values on from another thread, at the same time as these calls.
        source.OnNext(1);
        source.OnNext(2);
        Assert.Equal(2, await last);
    }
}
