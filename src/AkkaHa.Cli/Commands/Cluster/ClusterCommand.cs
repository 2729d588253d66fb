using System.CommandLine;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Node.Answers;
using AkkaHa.Node.GuestProperties;
using AkkaHa.Operator;
using AkkaHa.Protocol.Operator;
using Spectre.Console;

namespace AkkaHa.Cli.Commands.Cluster;

/// <summary><c>akkaha cluster</c>, with its subcommands <c>show</c> and <c>set</c>.</summary>
internal static class ClusterCommand
{
    public static Command Create() => new("cluster", "Shut the cluster down, set its options, or uninstall AkkaHa.")
    {
        ShutdownCommand.Create(), Show(), Set(), QuorumCommands.Init(), UninstallCommand.Create(),
    };

    private static Command Set()
    {
        var admission = new Option<string?>("--admission-control")
        {
            Description = "on, off or zone: refuse changes that would leave a guest without a failover target, "
                + "or without one outside its zone.",
        };
        var protect = new Option<string?>("--auto-protect")
        {
            Description = "on or off: add every suitable guest once it has been running for a while.",
        };
        var after = new Option<string?>("--auto-protect-after") { Description = "That time, initially 5m." };
        const string Description = "Turn admission control or automatic protection on or off.";
        return OperatorCommand.Submitting("set", Description, [], [admission, protect, after], parsed =>
        {
            bool? Switch(Option<string?> option) =>
                parsed.GetValue(option) is { } text ? OptionValues.OnOff(text, option.Name) : null;
            bool? reservesZone = parsed.GetValue(admission) is { } mode ? mode == "zone" : null;
            var change = new SetOptions(
                reservesZone == true ? true : Switch(admission), Switch(protect), Input.Duration(parsed, after),
                reservesZone);
            return change == new SetOptions()
                ? throw new FormatException("Nothing to set. See 'akkaha cluster set --help'.")
                : change;
        });
    }

    private static Command Show()
    {
        var json = JsonOption.Create();
        const string Description =
            "Show the cluster's options, and the guests that automatic protection has not added.";
        return OperatorCommand.Create("show", Description, [], [json], parsed => async (client, endpoint, _) =>
        {
            var reply = await client.Ask(endpoint, new OptionsQuery()).ConfigureAwait(false);
            if (parsed.GetValue(json))
                await JsonOption.Write(ClusterAnswers.Of(reply)).ConfigureAwait(false);
            else
                Write(reply);
            return ExitCodes.Ok;
        });
    }

    private static void Write(OptionsReply reply)
    {
        var (_, protects, after) = reply.Options;
        Console.WriteLine($"Admission control:    {reply.Options.Admission}");
        Console.WriteLine(
            $"Automatic protection: {(protects ? $"on, after {GuestPropertyTable.Seconds(after)}" : "off")}");
        if (reply.Skipped.IsEmpty)
            return;

        var table = CommandRunner.Table("unprotected guest", "node", "status", "reason");
        foreach (var guest in reply.Skipped)
            table.AddText(guest.Name, guest.Node.Value, guest.Kind.Word(), guest.Reason);
        AnsiConsole.Write(table);
    }
}
