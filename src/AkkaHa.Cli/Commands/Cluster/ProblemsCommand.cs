using System.CommandLine;
using AkkaHa.Core.Model.Problems;
using AkkaHa.Core.State;
using AkkaHa.Node.Answers;
using AkkaHa.Operator;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cli.Commands.Cluster;

/// <summary><c>akkaha problems [mute | unmute]</c>.</summary>
internal static class ProblemsCommand
{
    public static Command Create()
    {
        var json = JsonOption.Create();
        var command = OperatorCommand.Create(
            "problems", "List the problems with their kinds and remedies, or mute one.", [], [json],
            parsed => (client, endpoint, _) => List(client, endpoint, parsed.GetValue(json)));
        var duration = new Option<string>("--for") { Description = "How long.", DefaultValueFactory = _ => "1d" };
        command.Subcommands.Add(Muting("mute", "Keep a known problem out of alerts and checks for a time.", duration));
        command.Subcommands.Add(Muting("unmute", "End a mute.", duration: null));
        return command;
    }

    private static Command Muting(string name, string description, Option<string>? duration)
    {
        var kind = new Argument<string>("kind") { Description = "The kind, as 'akkaha problems' shows it." };
        var subject = new Argument<string?>("subject")
        {
            Description = "The node, guest, storage or device. Default: all.",
            Arity = ArgumentArity.ZeroOrOne,
        };
        return OperatorCommand.Submitting(name, description, [kind, subject], duration is null ? [] : [duration], parsed =>
        {
            var time = duration is null ? TimeSpan.Zero : Input.Duration(parsed.GetValue(duration)!, duration.Name);
            var mute = new MuteProblems(parsed.GetValue(kind)!, parsed.GetValue(subject) ?? "", time);
            if (mute.InputError is { } error)
                throw new FormatException(error);
            var namesGuest = mute.Subject.Length > 0 && ProblemKinds.Find(mute.Kind)!.HasGuestId;
            return namesGuest ? mute with { Subject = Input.Resource(mute.Subject).ToString() } : mute;
        });
    }

    private static async Task<int> List(OperatorClient client, NodeEndpoint endpoint, bool isJson)
    {
        var status = await client.Ask(endpoint, StatusRequest.Instance).ConfigureAwait(false);
        var problems = StatusAnswers.Of(status).Findings;
        if (isJson)
        {
            await JsonOption.Write(problems).ConfigureAwait(false);
            return ExitCodes.Ok;
        }

        if (problems.Count == 0)
            Console.WriteLine("No problems.");
        foreach (var problem in problems)
        {
            var severity = problem.MutedUntil is null ? problem.Severity : "muted";
            var since = problem.Since is { } time ? $", since {time:u}" : "";
            Console.WriteLine($"{severity}: {problem.Kind} {problem.Subject}{since}\n  {problem.Text}");
            if (problem.Remedy.Length > 0)
                Console.WriteLine($"  next: {problem.Remedy}");
        }

        foreach (var mute in status.Mutes)
            Console.WriteLine($"muted until {mute.Until:u}: {mute.Kind} {mute.Subject}".TrimEnd());
        return ExitCodes.Ok;
    }
}
