using System.Reflection;

namespace Vigil.Sim.RaceFinder;

/// <summary>Finds and runs the tests of one framework in an assembly.</summary>
internal interface ITestRunner
{
    /// <summary>The tests that are not skipped, in the same order each time, with new data for their rows.</summary>
    /// <param name="type">Their class; null for all.</param>
    IReadOnlyList<TestCase> Discover(Type? type);

    /// <summary>Makes a test of a method that is none; null if its class has no tests of this framework.</summary>
    TestCase? Adopt(Type type, MethodInfo method);
}
