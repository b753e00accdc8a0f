using System.CommandLine;

namespace Vigil.Sim.Cli;

/// <summary><c>sim etcd-bugs</c>: describes the bugs of etcd that seeded bugs imitate.</summary>
internal static class EtcdBugsCommand
{
    private static readonly Option<bool> List = new("--list")
    {
        Description = "List the bugs: what happened in etcd, the seeded bug that imitates it, and the property that it "
            + "violates.",
        Required = true,
    };

    public static Command Create()
    {
        var command = new Command(
            "etcd-bugs",
            "Describes the known etcd bugs that seeded bugs imitate. The bugs command measures how soon each is found.")
        {
            List,
        };
        command.SetAction(static _ => Console.Write(EtcdBugsList.Write()));
        return command;
    }
}
