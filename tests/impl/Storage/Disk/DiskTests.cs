using System.Reflection;
using Vigil.Seams;
using Vigil.Sim.Engine;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Impl.Storage.Disk;

/// <summary>The simulated disk and a real one have the same contract.</summary>
public sealed class DiskTests
{
    private const BindingFlags Laws = BindingFlags.Public | BindingFlags.Static | BindingFlags.DeclaredOnly;

    /// <summary>The names of the laws that hold in any directory.</summary>
    public static TheoryData<string> OfDisks => [.. typeof(DiskLaws).GetMethods(Laws).Select(law => law.Name)];

    /// <summary>The names of the laws that need a file system of their own.</summary>
    public static TheoryData<string> OfRoom => [.. typeof(RoomLaws).GetMethods(Laws).Select(law => law.Name)];

    [Theory]
    [MemberData(nameof(OfDisks))]
    [MemberData(nameof(OfRoom))]
    public void On_the_simulated_disk(string law)
    {
        var image = new DiskImage("disk");
        var run = Find(law).CreateDelegate<Func<IDisk, IDiskTrouble, Task>>();
        OnDisk.Run(image, disk => run(disk, new SimulatedTrouble(image)));
    }

    [Theory]
    [MemberData(nameof(OfDisks))]
    public void In_a_simulated_directory(string law)
    {
        var image = new DiskImage("disk");
        Array.ForEach(["other", "data2/other", "data/inner/other"], name => image.Put(name, []));
        var run = Find(law).CreateDelegate<Func<IDisk, IDiskTrouble, Task>>();
        OnDisk.Run(image, _ => run(IProcessSeams.Current!.OpenDirectory("data"), new SimulatedTrouble(image)));
    }

    [Theory]
    [Trait("Category", "Tools")]
    [MemberData(nameof(OfDisks))]
    public void In_a_directory(string law) => DiskProcess.RunPreloaded(Find(law));

    [Theory]
    [Trait("Category", "Tools")]
    [MemberData(nameof(OfRoom))]
    public void In_a_file_system(string law) => DiskProcess.RunMounted(Find(law));

    [SeededProperty(MaxTest = 20)]
    public void A_crash_of_the_simulated_disk_leaves_what_was_synced(ulong seed)
    {
        var image = new DiskImage("disk");
        OnDisk.Run(image, CrashLaws.WriteAsync);
        image.Crash(new ChoiceStream(new RandomWalk(seed)));
        OnDisk.Run(image, CrashLaws.CheckAsync);
    }

    [Theory]
    [Trait("Category", "Tools")]
    [InlineData(nameof(CrashLaws.Synced_files_and_names))]
    [InlineData(nameof(CrashLaws.A_data_directory_with_its_parents))]
    [InlineData(nameof(CrashLaws.A_watch_position))]
    [InlineData(nameof(CrashLaws.A_saved_snapshot))]
    [InlineData(nameof(CrashLaws.A_file_of_a_sweep))]
    public void A_crash_of_a_file_system_leaves(string what) => DiskProcess.RunMounted(Find(what));

    [Fact]
    [Trait("Category", "Tools")]
    public void The_refusal_of_a_device_is_reported() =>
        DiskProcess.RunMounted(Find(nameof(CrashLaws.What_the_device_refuses_is_not_synced)));

    [Theory]
    [Trait("Category", "Tools")]
    [InlineData(nameof(SystemLaws.A_watch_position_that_is_not_durable_is_not_saved))]
    [InlineData(nameof(SystemLaws.A_file_system_without_locks_is_rejected))]
    [InlineData(nameof(SystemLaws.A_database_that_etcd_uses_is_not_read))]
    public void On_a_real_disk(string law) => DiskProcess.RunPreloaded(Find(law));

    internal static MethodInfo Find(string law) =>
        new[] { typeof(DiskLaws), typeof(RoomLaws), typeof(CrashLaws), typeof(SystemLaws) }
            .Select(type => type.GetMethod(law)).OfType<MethodInfo>().Single();
}
