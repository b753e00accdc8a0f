using System.CommandLine;
using Grpc.Core;
using Vigil.Api;
using Vigil.Client;
using Vigil.Seams;

namespace Vigil.Cli.Commands;

/// <summary>The <c>member replace</c> command.</summary>
/// <remarks>
/// The successor votes only once it has caught up, and the old member leaves only then. Each step is chosen by the
/// current members, so the command can be interrupted and repeated, and a step with an unknown outcome does no harm.
/// </remarks>
internal sealed class MemberReplaceCommand(VigilClient client, Terminal terminal, ulong old, string name, string urls)
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(250);

    /// <summary>The refusals that end by themselves, or by a step that was applied after all.</summary>
    private static readonly EtcdError[] Passing =
    [
        EtcdErrors.LearnerNotReady, EtcdErrors.MemberNotEnoughStarted, EtcdErrors.MemberNotLearner,
        EtcdErrors.MemberNotFound,
    ];

    private readonly string[] _urls =
        [.. urls.Split(',', StringSplitOptions.TrimEntries).Order(StringComparer.Ordinal)];
    private bool _isStartPrinted;

    public static Command Create(Terminal terminal, ClientFlags flags)
    {
        var arguments = new Positionals(
            "<memberID> <name>",
            "The old member's ID in hexadecimal, and the new member's name");
        var urls = new Option<string>("--peer-urls") { Description = "The new peer URLs, separated by commas" };
        var command = new Command("replace", Examples.Append(
            "Replaces a member. The command adds a learner, waits for you to start it, promotes it, and removes the"
            + " old member",
            "vigil member replace c89feb932daef420 d --peer-urls=http://10.0.0.4:2380"));
        arguments.AddTo(command);
        command.Options.Add(urls);
        command.SetAction(async (parsed, cancellationToken) =>
        {
            if (arguments.Read(parsed) is not [var id, var name])
            {
                throw CliException.BadArguments("member replace needs the old member's ID and the new member's name");
            }

            var old = MemberId.Read([id]);
            var peerUrls = parsed.GetValue(urls) is { Length: > 0 } text
                ? text
                : throw CliException.BadArguments("member peer urls not provided.");
            using var client = flags.Connect(parsed);
            await new MemberReplaceCommand(client, terminal, old, name, peerUrls).RunAsync(cancellationToken);
            return ExitCodes.Success;
        });
        return command;
    }

    private async Task RunAsync(CancellationToken cancellationToken)
    {
        Check(await ListAsync(cancellationToken));
        for (var told = ""; ; await LongTimers.DelayAsync(Pause, TimeProvider.System, cancellationToken))
        {
            try
            {
                if (await StepAsync(await ListAsync(cancellationToken), cancellationToken))
                {
                    return;
                }
            }
            catch (RpcException e) when (e.StatusCode is StatusCode.Unavailable or StatusCode.DeadlineExceeded
                || Passing.Any(error => error.Is(e)))
            {
                if (Failures.Describe(e) is var why && why != told)
                {
                    await terminal.Error.WriteLineAsync($"Waiting: {told = why}");
                }
            }

            await terminal.Out.FlushAsync(cancellationToken);
        }
    }

    private async Task<IReadOnlyList<Member>> ListAsync(CancellationToken cancellationToken) =>
        (await client.ListMembersAsync(new MemberListRequest { Linearizable = true }, cancellationToken)).Members;

    private void Check(IReadOnlyList<Member> members)
    {
        if (!members.Any(member => member.ID == old || IsSuccessor(member)))
        {
            throw EtcdErrors.MemberNotFound.ToException();
        }

        var others = members.Where(member => !IsSuccessor(member) && !(member.ID == old && HasUrl(member)));
        if (others.FirstOrDefault(member => member.Name == name) is { } namesake)
        {
            throw new CliException(
                $"member {namesake.ID:x} has the name {name}: specify a different name for the new member");
        }

        if (members.FirstOrDefault(IsSuccessor) is { IsLearner: false } voter && members.Any(one => one.ID == old)
            && voter.Name.Length == 0)
        {
            throw new CliException($"member {voter.ID:x} has these peer URLs, and has never started: remove it first");
        }

        if (members.FirstOrDefault(IsSuccessor) is { Name.Length: > 0 } there && there.Name != name)
        {
            throw new CliException($"member {there.ID:x} ({there.Name}) has these peer URLs: specify different URLs");
        }
    }

    /// <returns>Whether the replacement is complete.</returns>
    private async Task<bool> StepAsync(IReadOnlyList<Member> members, CancellationToken cancellationToken)
    {
        var (leaving, successor) = (members.FirstOrDefault(one => one.ID == old), members.FirstOrDefault(IsSuccessor));
        if (successor is null && (leaving is null || !HasUrl(leaving)))
        {
            var added = await client.AddMemberAsync(_urls, isLearner: true, cancellationToken);
            terminal.WriteLine($"Member {added.Member.ID:x} added as learner");
            return false;
        }

        if (successor is { IsLearner: true, Name: "" })
        {
            PrintStartOnce(successor, members);
            return false;
        }

        if (successor is { IsLearner: true })
        {
            await client.PromoteMemberAsync(successor.ID, cancellationToken);
            terminal.WriteLine($"Member {successor.ID:x} promoted");
            return false;
        }

        // Before the successor only if that needs its URLs; the cluster refuses it if no majority would be left.
        if (leaving is not null)
        {
            await client.RemoveMemberAsync(old, cancellationToken);
            terminal.WriteLine($"Member {old:x} removed");
        }

        return successor is not null;
    }

    private void PrintStartOnce(Member successor, IReadOnlyList<Member> members)
    {
        if (!_isStartPrinted)
        {
            _isStartPrinted = true;
            terminal.WriteLine(
                "Start the new member now, with an empty data directory and these environment variables; this command"
                + " waits.");
            MemberAddCommand.PrintStart(name, urls, successor.ID, members, terminal);
            terminal.WriteLine("");
        }
    }

    private bool HasUrl(Member member) => member.PeerURLs.Intersect(_urls, StringComparer.Ordinal).Any();

    private bool IsSuccessor(Member member) =>
        member.ID != old && member.PeerURLs.Order(StringComparer.Ordinal).SequenceEqual(_urls);
}
