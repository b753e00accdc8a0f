using Vigil.Core;
using Xunit;

namespace Vigil.Tests.Impl.Core;

/// <summary>A store refuses limits with which it can't work.</summary>
public sealed class StoreOptionsTests
{
    public static TheoryData<string> Limits => [.. typeof(StoreOptions).GetProperties().Select(static one => one.Name)];

    [Theory]
    [MemberData(nameof(Limits))]
    public void A_limit_of_zero_is_refused_by_its_name(string name)
    {
        var options = new StoreOptions();
        typeof(StoreOptions).GetProperty(name)!.SetValue(options, 0);
        Assert.Throws<ArgumentOutOfRangeException>(name, () => new WatchableStore(options));
    }
}
