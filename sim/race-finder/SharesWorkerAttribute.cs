namespace Vigil.Sim.RaceFinder;

/// <summary>
/// Runs the searches of a test class in a process that is shared with other such classes, so that the code under test
/// is compiled only once. The tests must not depend on static state, and static initialization is not searched.
/// </summary>
[AttributeUsage(AttributeTargets.Class)]
internal sealed class SharesWorkerAttribute : Attribute;
