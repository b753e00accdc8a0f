namespace Vigil.Sim.RaceFinder;

/// <summary>The hooks outside executions. They leave each call to .NET, and only note mutexes.</summary>
/// <remarks>Test discovery can create a static mutex, which an execution then leaves owned.</remarks>
internal sealed class IdleHooks : Controller
{
    public override int CreatingMutex()
    {
        WorkerThread.NoteMutex();
        return Passes;
    }

    public override object? MutexName(object? name)
    {
        WorkerThread.NoteMutex();
        return name;
    }
}
