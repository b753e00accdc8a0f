using Xunit;
using Xunit.Abstractions;
using Xunit.Sdk;

namespace Vigil.Sim.Etcd;

/// <summary>
/// Runs an xunit test many times against a <see cref="SimEtcd"/>, with different writes and faults each time.
/// </summary>
/// <remarks>
/// The method must return a task and have a <see cref="SimEtcd"/> parameter. FsCheck generates the other parameters,
/// such as an <see cref="EtcdScript"/> with a <see cref="KeysAttribute"/>. Each execution creates a new instance of the
/// test class.
/// </remarks>
[AttributeUsage(AttributeTargets.Method)]
[XunitTestCaseDiscoverer("Vigil.Sim.Etcd.EtcdPropertyDiscoverer", "Vigil.Simulation.Etcd")]
public sealed partial class EtcdPropertyAttribute : FactAttribute
{
    object? IEtcdProperty.RedirectOutput(object? argument, Action<string> writeLine) =>
        argument is ITestOutputHelper ? new Output(writeLine) : argument;

    Task IEtcdProperty.InitializeAsync(object? instance) =>
        (instance as IAsyncLifetime)?.InitializeAsync() ?? Task.CompletedTask;

    Task IEtcdProperty.CleanUpAsync(object? instance) =>
        (instance as IAsyncLifetime)?.DisposeAsync() ?? Task.CompletedTask;

    private sealed class Output(Action<string> writeLine) : ITestOutputHelper
    {
        public void WriteLine(string message) => writeLine(message);

        public void WriteLine(string format, params object[] args) => writeLine(string.Format(null, format, args));
    }
}
