using System.Reflection;
using System.Runtime.CompilerServices;
using Vigil.Sim.Engine;

namespace Vigil.Sim.Harness;

/// <summary>A branch that an execution reached.</summary>
/// <param name="Id">Its number.</param>
/// <param name="Pending">The union of the <see cref="SimProcess.PendingWork"/> with which it was reached.</param>
/// <param name="At">The point of a step that reached it; null if no fault could have started then.</param>
internal readonly record struct ReachedBranch(int Id, ulong Pending, (int Work, int Step)? At);

/// <summary>Records the branches of <c>impl</c> that are reached, in instrumented assemblies.</summary>
/// <remarks>This class is public because the instrumented assemblies call it.</remarks>
public static class Branches
{
    /// <summary>The name of the resource in which an instrumented assembly lists its branches.</summary>
    internal const string Resource = "branches";

    private static readonly Lazy<IReadOnlyList<Branch>> Table = new(ReadTable);

#pragma warning disable RS0030 // The recording must follow its execution to the thread that runs it.
    private static readonly AsyncLocal<Recording?> Flowing = new(static change => _recording = change.CurrentValue);
#pragma warning restore RS0030

    [ThreadStatic]
    private static Recording? _reused;

    [ThreadStatic]
    private static Recording? _recording;

    /// <summary>The assemblies that are instrumented, in the order in which their branches are numbered.</summary>
    internal static IReadOnlyList<string> Assemblies { get; } =
    [
        "Vigil.Core", "Vigil.Raft", "Vigil.Storage", "Vigil.Replica", "Vigil.Embedded", "Vigil.Server", "Vigil.Client",
    ];

    /// <summary>All branches by number; empty if this build is not instrumented.</summary>
    internal static IReadOnlyList<Branch> All => Table.Value;

    /// <summary>Called by instrumented code at the beginning of each branch.</summary>
    /// <param name="id">The number of the branch.</param>
    public static void Reach(int id)
    {
        if (_recording is { } recording)
        {
            if (recording.Pending[id] == 0 || recording.StepsLeft > 0)
            {
                recording.Points[id] = recording.Point;
            }

            recording.Pending[id] |= recording.Scheduler?.Current?.Process.PendingWork ?? 1;
        }
    }

    /// <summary>Runs code, and returns the branches that it reached.</summary>
    /// <param name="code">The code.</param>
    /// <param name="steps">A branch gets the last point among so many steps that reached it, or else its first.</param>
    internal static ReachedBranch[] Record(Action code, int steps = 0)
    {
        var recording = _reused ??= new Recording(All.Count);
        Array.Clear(recording.Pending);
        (recording.Scheduler, recording.Point, recording.StepsLeft) = (null, null, steps);
        SetRecording(recording);
        try
        {
            code();
        }
        finally
        {
            SetRecording(null);
        }

        var reached = new ReachedBranch[recording.Pending.Length - recording.Pending.Count(0UL)];
        for (int id = 0, next = 0; next < reached.Length; id++)
        {
            if (recording.Pending[id] != 0)
            {
                reached[next++] = new ReachedBranch(id, recording.Pending[id], recording.Points[id]);
            }
        }

        return reached;
    }

#pragma warning disable RS0030 // See Flowing.
    private static void SetRecording(Recording? recording) => Flowing.Value = recording;
#pragma warning restore RS0030

    /// <summary>Names the scheduler whose steps this thread is recording.</summary>
    internal static void Follow(Scheduler scheduler) => _recording?.Scheduler = scheduler;

    /// <summary>Names the point of the step that begins; null when there are no more points.</summary>
    internal static void At((int Work, int Step)? point)
    {
        if (_recording is { } recording)
        {
            (recording.Point, recording.StepsLeft) = (point, point is null ? 0 : recording.StepsLeft - 1);
        }
    }

    /// <summary>
    /// Runs the class constructors. Otherwise their branches would count for whichever execution came first.
    /// </summary>
    internal static ReachedBranch[] Initialize() => Record(static () =>
    {
        foreach (var type in Assemblies.SelectMany(static name => Assembly.Load(name).GetTypes()))
        {
            if (!type.ContainsGenericParameters && BranchWriter.IsSimulated(type.Namespace ?? ""))
            {
                RuntimeHelpers.RunClassConstructor(type.TypeHandle);
            }
        }
    });

    private static List<Branch> ReadTable()
    {
        var all = new List<Branch>();
        foreach (var name in Assemblies)
        {
            using var reader = new StreamReader(Assembly.Load(name).GetManifestResourceStream(Resource) ?? Stream.Null);
            while (reader.ReadLine() is { } line)
            {
                all.Add(Branch.Parse(line));
            }
        }

        return all;
    }

    private sealed class Recording(int branches)
    {
        public ulong[] Pending { get; } = new ulong[branches];

        public (int Work, int Step)?[] Points { get; } = new (int, int)?[branches];

        public (int Work, int Step)? Point { get; set; }

        public int StepsLeft { get; set; }

        public Scheduler? Scheduler { get; set; }
    }
}
