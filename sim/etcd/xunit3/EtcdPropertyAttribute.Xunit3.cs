// Vigil.Simulation.Etcd.targets compiles this file into projects that use xunit v3. It hides the attribute for xunit 2.
#nullable enable
#pragma warning disable CS0618 // xunit 4 marks the only constructor of XunitTest that xunit 3 has as obsolete.

using System;
using System.Collections.Generic;
using System.Linq;
using System.Runtime.CompilerServices;
using System.Threading.Tasks;
using Xunit;
using Xunit.Sdk;
using Xunit.v3;

namespace Vigil.Sim.Etcd;

/// <summary>
/// Runs an xunit test many times against a <see cref="SimEtcd"/>, with different writes and faults each time.
/// </summary>
[AttributeUsage(AttributeTargets.Method)]
[XunitTestCaseDiscoverer(typeof(Discoverer))]
internal sealed partial class EtcdPropertyAttribute(
    [CallerFilePath] string? sourceFilePath = null, [CallerLineNumber] int sourceLineNumber = -1)
    : FactAttribute(sourceFilePath, sourceLineNumber)
{
    object? IEtcdProperty.RedirectOutput(object? argument, Action<string> writeLine) =>
        argument is ITestOutputHelper ? new TraceOutput(writeLine) : argument;

    Task IEtcdProperty.InitializeAsync(object? instance) =>
        (instance as IAsyncLifetime)?.InitializeAsync().AsTask() ?? Task.CompletedTask;

    Task IEtcdProperty.CleanUpAsync(object? instance) =>
        (instance as IAsyncDisposable)?.DisposeAsync().AsTask() ?? Task.CompletedTask;

    private static async Task RunAsync(IXunitTestMethod test)
    {
        var (context, testClass) = (TestContext.Current, test.TestClass.Class);
        var arguments = new List<object?>();
        foreach (var parameter in testClass.GetConstructors().FirstOrDefault()?.GetParameters() ?? [])
        {
            var isOutput = parameter.ParameterType == typeof(ITestOutputHelper);
            arguments.Add(isOutput ? context.TestOutputHelper : await context.GetFixture(parameter.ParameterType));
        }

        context.TestOutputHelper?.WriteLine(await EtcdPropertyRunner.RunAsync(testClass, test.Method, [.. arguments]));
    }

    private sealed class Discoverer : FactDiscoverer
    {
        public override ValueTask<IReadOnlyCollection<IXunitTestCase>> Discover(
            ITestFrameworkDiscoveryOptions options, IXunitTestMethod method, IFactAttribute attribute) =>
            new([new TestCase((XunitTestCase)CreateTestCase(options, method, attribute))]);
    }

    /// <summary>Lets xunit call <see cref="RunAsync"/> instead of the test method.</summary>
    private sealed class TestCase : XunitTestCase
    {
        [Obsolete("For xunit's deserializer.")]
        public TestCase()
        {
        }

        public TestCase(XunitTestCase found)
            : base(
                found.TestMethod,
                found.TestCaseDisplayName,
                found.UniqueID,
                found.Explicit,
                found.SkipExceptions,
                found.SkipReason,
                found.SkipType,
                found.SkipUnless,
                found.SkipWhen,
                found.Traits,
                testMethodArguments: null,
                found.SourceFilePath,
                found.SourceLineNumber,
                found.Timeout)
        {
        }

        public override ValueTask<IReadOnlyCollection<IXunitTest>> CreateTests() => new(
        [
            new XunitTest(
                this,
                new XunitTestMethod(TestMethod.TestClass, new Func<IXunitTestMethod, Task>(RunAsync).Method, []),
                Explicit,
                SkipReason,
                SkipType,
                SkipUnless,
                SkipWhen,
                TestCaseDisplayName,
                testIndex: 0,
                Traits.ToDictionary(static one => one.Key, static one => (IReadOnlyCollection<string>)one.Value),
                Timeout,
                [TestMethod]),
        ]);
    }

    private sealed class TraceOutput(Action<string> writeLine) : ITestOutputHelper
    {
        public string Output { get; private set; } = "";

        public void Write(string message)
        {
            Output += message;
            writeLine(message.TrimEnd());
        }

        public void Write(string format, params object[] args) => Write(string.Format(null, format, args));

        public void WriteLine(string message) => Write(message + Environment.NewLine);

        public void WriteLine(string format, params object[] args) => WriteLine(string.Format(null, format, args));
    }
}
