using System.Reflection;
using System.Runtime.CompilerServices;
using Vigil.Sim.RaceFinder;
using Vigil.Sim.Testing;

namespace Vigil.Sim.Control;

/// <summary>
/// Runs the race finder from a test of any framework. The race finder explores the interleavings of threads, locks and
/// timers.
/// </summary>
public static class Schedules
{
    /// <summary>
    /// Runs a test under many schedules, and throws an exception if the test fails under one of them.
    /// </summary>
    /// <remarks>
    /// The exception message contains the trace, the seed, and the command that reproduces the failure.
    /// <para>
    /// The test runs in a separate process on an instrumented runtime. The first use on a machine builds that runtime,
    /// which takes about half a minute. Each execution creates a new instance of the test class and runs its setup and
    /// teardown.
    /// </para>
    /// <para>
    /// If the race finder does not support the test, for example because the test starts a process, this method throws
    /// an exception that gives the reason.
    /// </para>
    /// </remarks>
    /// <param name="test">
    /// The test: a method, or a lambda that captures no variables. Captured variables would not exist in the other
    /// process.
    /// </param>
    /// <param name="options">
    /// The options of the search, or <see langword="null"/> for the default escalating search.
    /// </param>
    /// <param name="name">
    /// The name of the calling method, which test filters use. The compiler supplies this value.
    /// </param>
    /// <exception cref="ControlledTestFailedException">The test failed under a schedule.</exception>
    /// <exception cref="ControlledTestException">
    /// The race finder cannot run the test. The message gives the reason.
    /// </exception>
    /// <exception cref="ArgumentException">The test captures variables of the enclosing method.</exception>
    /// <example><c>[Test] public Task Nobody_waits_for_ever() => Schedules.CheckAsync(TwoUsersAsync);</c></example>
    public static async Task CheckAsync(
        Func<Task> test, ScheduleOptions? options = null, [CallerMemberName] string name = "")
    {
        // A test that skips itself must also do so in the caller's framework.
        if (await SearchAsync(test, options, name) is not { IsSearched: true })
        {
            await test();
        }
    }

    /// <summary>
    /// Runs a test that starts unmodified programs on simulated machines under many schedules, and throws an exception
    /// if the test fails under one of them.
    /// </summary>
    /// <remarks>
    /// Each machine has its own threads, timers, sockets, files and environment variables.
    /// </remarks>
    /// <inheritdoc cref="CheckAsync" path="/param|/exception"/>
    public static async Task CheckMachinesAsync(
        Func<SimWorld, Task> test, ScheduleOptions? options = null, [CallerMemberName] string name = "")
    {
        if (await SearchAsync(test, options, name) is not { } outcome)
        {
            await test(ControlledThreads.TakeWorld());
        }
        else if (!outcome.IsSearched)
        {
            throw new ControlledTestException(outcome.Text);
        }
    }

    /// <returns>Null if the calling test is being searched itself.</returns>
    private static async Task<TestOutcome?> SearchAsync(Delegate test, ScheduleOptions? options, string name)
    {
        ArgumentNullException.ThrowIfNull(test);
        options ??= new ScheduleOptions();
        ArgumentOutOfRangeException.ThrowIfLessThan(options.Executions, 1, nameof(options));
        if (ControlledThreads.IsPossible)
        {
            return null;
        }

        var type = test.Method.DeclaringType;
        if (type is null || IsClosure(type))
        {
            throw new ArgumentException(
                "The test uses variables of the surrounding method. The test runs in another process, where these "
                + "variables do not exist. Declare the variables inside the test, or make the test a method.",
                nameof(test));
        }

        return await new TestSearch(options) { MustSearch = true }.RunAsync(
            type.Assembly.Location, $"{type.FullName}.{test.Method.Name}", name);
    }

    /// <summary>The compiler keeps captured variables in fields of a generated class.</summary>
    private static bool IsClosure(Type type) =>
        type.IsDefined(typeof(CompilerGeneratedAttribute), inherit: false)
        && type.GetFields(BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic).Length > 0;
}
