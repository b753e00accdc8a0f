namespace Vigil.Sim.RaceFinder;

/// <summary>Gives the test and each simulated process of an execution a working directory of its own.</summary>
internal sealed class WorkingDirectories
{
    private readonly Dictionary<MachineState, string?> _ofMachines = [];
    private string? _ofTest;
    private MachineState? _owner;

    /// <summary>Changes to the directory of a process, or to that of the test for null.</summary>
    public void Enter(MachineState? process)
    {
        if (process == _owner)
        {
            return;
        }

        var before = SystemFiles.ChangeDirectory(
            process is null ? _ofTest : _ofMachines.GetValueOrDefault(process, process.Disk.Folder));
        if (_owner is null)
        {
            _ofTest = before;
        }
        else
        {
            _ofMachines[_owner] = before;
        }

        _owner = process;
    }
}
