using System.Globalization;

namespace Vigil.Bench.Durable;

/// <summary>Compares durable members with etcd's: the same flags, client and disk, by turns; medians.</summary>
internal static class DurableCommand
{
    /// <summary>Runs the command, and returns its exit code.</summary>
    public static async Task<int> RunAsync(string[] args)
    {
        if (args.Length is 0 or > 4 || !File.Exists(args[0]) || (args.Length > 1 && !int.TryParse(args[1], out _)))
        {
            Console.Error.WriteLine(
                "usage: durable <vigil.dll> [rounds] [part] [members]: build impl/cli in Release first, and install "
                + "etcd-server; parts are puts, starts, memory, sizes, securing and observing, "
                + "and on request large, which needs 45 GB of disk");
            return 2;
        }

        var plan = Plan.Of(args[0], args.Length > 1 ? int.Parse(args[1], CultureInfo.InvariantCulture) : 3);
        var part = args.Length > 2 ? args[2] : "";
        if (part is "" or "puts")
        {
            int[] members = args.Length > 3 ? [int.Parse(args[3], CultureInfo.InvariantCulture)] : [1, 3];
            await Puts.CompareAsync(plan, members);
        }

        if (part is "" or "starts")
        {
            await FirstCalls.CompareAsync(plan);
        }

        if (part is "" or "memory")
        {
            await Memory.CompareAsync(plan);
        }

        if (part is "" or "sizes")
        {
            await Sizes.CompareAsync(plan);
        }

        if (part is "large")
        {
            await Sizes.ShowLargeAsync(plan);
        }

        if (part is "" or "securing")
        {
            await Securing.CompareAsync(plan);
        }

        if (part is "" or "observing")
        {
            await Observing.CompareAsync(plan);
        }

        return 0;
    }
}
