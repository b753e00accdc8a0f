using System.Reflection;
using System.Runtime.CompilerServices;
using Vigil.Sim.Testing;

namespace Vigil.Sim.Control;

/// <summary>Checks a test of any framework under many schedules of its threads, locks and timers.</summary>
public static class Schedules
{
    /// <summary>
    /// Runs a test under one schedule after another until it fails. The exception has the story, the seed and the
    /// command that reproduces the failure.
    /// </summary>
    /// <remarks>
    /// The test runs in a separate process, in a copy of .NET that is built at the first use on a machine, which
    /// takes half a minute. Its class is created anew for each execution, with its setup and teardown. A test that
    /// can't be searched, such as one that starts a process, is run once as it is, and the reason is written to the
    /// console.
    /// </remarks>
    /// <param name="test">
    /// A method, or a lambda that captures nothing: the other process does not have the captured variables.
    /// </param>
    /// <param name="options">The options of the search; null for one that escalates by itself.</param>
    /// <param name="name">Supplied by the compiler: the name of the calling method, as test filters know it.</param>
    /// <exception cref="ControlledTestFailedException">The test failed under a schedule.</exception>
    /// <exception cref="ControlledTestException">The test can't be run this way. The message says why.</exception>
    /// <exception cref="ArgumentException">The test captures variables of the method around it.</exception>
    /// <example><c>[Test] public Task Nobody_waits_for_ever() => Schedules.CheckAsync(TwoUsersAsync);</c></example>
    public static async Task CheckAsync(
        Func<Task> test, ScheduleOptions? options = null, [CallerMemberName] string name = "")
    {
        if (await SearchAsync(test, options, name) is not { } outcome)
        {
            await test();
        }
        else if (!outcome.IsSearched)
        {
            Console.WriteLine(outcome.Text);
            await test();
        }
    }

    /// <summary>
    /// The same for a test that starts unmodified programs on simulated machines. Each has its own threads, timers,
    /// sockets, files and environment.
    /// </summary>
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
                "The test uses variables of the surrounding method, but runs in another process, which does not have "
                + "them. Declare them inside the test, or make it a method.",
                nameof(test));
        }

        return await new TestSearch(options).RunAsync(
            type.Assembly.Location, $"{type.FullName}.{test.Method.Name}", name);
    }

    /// <summary>The compiler keeps captured variables in fields of a generated class.</summary>
    private static bool IsClosure(Type type) =>
        type.IsDefined(typeof(CompilerGeneratedAttribute), inherit: false)
        && type.GetFields(BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic).Length > 0;
}
