using System.Reflection;
using Vigil.Sim.Etcd;
using Vigil.Sim.FsCheck;
using Xunit;
using Xunit.Abstractions;
using Xunit.Sdk;

namespace Vigil.Tests.Etcd;

/// <summary>The property attributes honor the features of xunit 2 that an ordinary fact has.</summary>
public sealed class XunitAttributeTests
{
    private static int s_openScopes;

    [EtcdProperty(Executions = 3, Faults = EtcdFaults.None)]
    [Scope]
    public Task A_before_and_after_attribute_surrounds_the_property(SimEtcd etcd)
    {
        Assert.Equal(1, s_openScopes);
        return etcd.SettleAsync();
    }

    [Fact]
    public async Task A_property_that_exceeds_its_timeout_fails()
    {
        var failure = await RunAsync(nameof(Subjects.Blocks));
        Subjects.Gate.Set();

        Assert.Equal(typeof(TestTimeoutException).FullName, failure.ExceptionTypes[0]);
    }

    [Fact]
    public async Task An_attribute_that_throws_after_the_property_fails_it() =>
        Assert.Contains(nameof(ThrowsAfterAttribute), (await RunAsync(nameof(Subjects.Holds))).Messages);

    private static async Task<ITestFailed> RunAsync(string name)
    {
        var type = typeof(Subjects);
        var collection = new TestCollection(new TestAssembly(Reflector.Wrap(type.Assembly)), null, name);
        var testClass = new TestClass(collection, Reflector.Wrap(type));
        var method = new TestMethod(testClass, Reflector.Wrap(type.GetMethod(name)));
        using var bus = new RecordingBus();
        using var stop = new CancellationTokenSource();
        var sink = new NullMessageSink();
        var test = Assert.Single(new SeededPropertyDiscoverer(sink).Discover(
            bus, method, Assert.Single(method.Method.GetCustomAttributes(typeof(FactAttribute)))));

        await test.RunAsync(sink, bus, [], new ExceptionAggregator(), stop);

        return Assert.Single(bus.Messages.OfType<ITestFailed>());
    }

#pragma warning disable xUnit1000 // These properties fail, so xunit must not discover them.
    private sealed class Subjects
#pragma warning restore xUnit1000
    {
        public static ManualResetEventSlim Gate { get; } = new();

        [SeededProperty(MaxTest = 1, Timeout = 1)]
        public void Blocks() => Gate.Wait();

        [SeededProperty(MaxTest = 1)]
        [ThrowsAfter]
        public bool Holds() => true;
    }

    private sealed class ScopeAttribute : BeforeAfterTestAttribute
    {
        public override void Before(MethodInfo methodUnderTest) => s_openScopes++;

        public override void After(MethodInfo methodUnderTest) => s_openScopes--;
    }

    private sealed class ThrowsAfterAttribute : BeforeAfterTestAttribute
    {
        public override void After(MethodInfo methodUnderTest) =>
            throw new InvalidOperationException(nameof(ThrowsAfterAttribute));
    }

    /// <summary>Records the messages of a test, and supplies the default options of discovery.</summary>
    private sealed class RecordingBus : IMessageBus, ITestFrameworkDiscoveryOptions
    {
        public List<IMessageSinkMessage> Messages { get; } = [];

        public bool QueueMessage(IMessageSinkMessage message)
        {
            Messages.Add(message);
            return true;
        }

        public TValue? GetValue<TValue>(string name) => default;

        public void SetValue<TValue>(string name, TValue value) => throw new NotSupportedException();

        public void Dispose()
        {
        }
    }
}
