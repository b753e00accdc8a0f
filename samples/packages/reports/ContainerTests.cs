using Autofac;
using Xunit;

namespace Vigil.Samples.Packages.Reports;

/// <summary>
/// github.com/autofac/Autofac/issues/413: a singleton that exists can't be resolved while another one is being made.
/// </summary>
public sealed class ContainerTests
{
    [Fact]
    public void A_factory_can_get_an_existing_singleton_on_another_thread()
    {
        var builder = new ContainerBuilder();
        builder.RegisterType<Settings>().SingleInstance();
        builder.Register(context => Connect(context.Resolve<ILifetimeScope>())).SingleInstance();
        using var container = builder.Build();
        var settings = container.Resolve<Settings>();
        Assert.Same(settings, container.Resolve<Database>().Settings);
    }

    private static Database Connect(ILifetimeScope scope) =>
        new(Task.Factory.StartNew(() => scope.Resolve<Settings>(), TaskCreationOptions.LongRunning).Result);

    private sealed class Settings;

    private sealed record Database(Settings Settings);
}
