using System.CommandLine;
using AkkaHa.Cli.Setup;
using AkkaHa.Devices.Fencing.Watchdog;
using AkkaHa.Devices.Host;
using AkkaHa.Devices.Inventory.Pacemaker;
using AkkaHa.Devices.Linux.Host;
using AkkaHa.Devices.Processes;
using AkkaHa.Node.Settings;
using AkkaHa.Operator;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cli.Commands.Pacemaker;

/// <summary><c>akkaha pacemaker switch-over</c>, and its step on each host.</summary>
internal static class PacemakerCommand
{
    private const string NodeFile = NodeOption.DefaultFile;

    private static ToolRunner Tools => new(SystemClock.Instance);

    public static Command Create() => new("pacemaker", "Take guests over from Pacemaker. They keep running.")
    {
        ClusterSteps.Command(
            "switch-over", "Take over the VirtualDomain resources, their constraints and the fence devices.", [],
            (_, endpoint, confirm, stop) =>
            {
                if (!File.Exists(Cib.File))
                    throw ClusterSteps.Refusal("this host is no Pacemaker node. Run the command as root on one.");
                var steps = new PacemakerSteps(
                    SettingsReader.ReadFile(NodeFile), Tools, ClusterSteps.Sender(endpoint), Console.WriteLine, stop);
                return new PacemakerSwitch(steps, new SetupFiles(Path.GetDirectoryName(NodeFile)!).Secrets)
                    .Run(confirm);
            }),
        Watchdog(),
        OwnNode(),
    };

    private static Command OwnNode()
    {
        var command = ClusterSteps.Command(
            "node", "Print this host's name and condition, for the resource agent.", [],
            async (_, endpoint, _, stop) =>
            {
                var name = SettingsReader.ReadFile(NodeFile).Node;
                var answer = await ClusterSteps.Sender(endpoint)(StatusRequest.Instance).WaitAsync(stop)
                    .ConfigureAwait(false);
                Console.WriteLine($"{name} {(answer as StatusReply)?.Nodes.Find(n => n.Name == name)?.Condition}");
            });
        command.Hidden = true;
        return command;
    }

    private static Command Watchdog()
    {
        var check = new Option<bool>("--check") { Description = "Only print what prevents that." };
        var command =
            new Command("watchdog", "Take this host's watchdog over from SBD, once that has stopped.") { check };
        command.Hidden = true;
        command.SetAction(parsed => CommandRunner.Run(async () =>
        {
            var device = SbdSettings.OfThisHost() is { } text
                ? new SbdSettings(text).Watchdog
                : throw new InvalidOperationException("This host has no settings of SBD.");
            var facts = WatchdogDevices.OfThisHost.Facts(device);
            var obstacle = facts is null ? $"{device} is no known watchdog"
                : facts.NoWayOut == true ? "its watchdog has nowayout set, so a handover would reset it"
                : facts.Warning(trustsSoftware: true);
            if (parsed.GetValue(check))
                Console.WriteLine(obstacle);
            else if (obstacle is null)
                await Take(device, facts!).ConfigureAwait(false);
            else
                throw new InvalidOperationException($"SBD's watchdog was not taken: {obstacle}.");
            return ExitCodes.Ok;
        }));
        return command;
    }

    private static async Task Take(string device, WatchdogFacts facts)
    {
        if (SettingsReader.ReadFile(NodeFile).Watchdog.Device is null)
        {
            if (WatchdogFacts.HolderOf(device) is { } holder)
                throw new InvalidOperationException($"{device} is still in use ({holder}).");
            var risks = new SetupWatchdog(facts.IsSoftware, HostFacts.MayBeVirtual()).Acceptances("akkaha.");
            var lines =
                $"\n# As SBD had it.\nakkaha.watchdog.device = {Node.Hocon.Conversions.Quoted(device)}\n{risks}";
            await File.AppendAllTextAsync(NodeFile, lines).ConfigureAwait(false);
        }

        await new ToolSteps(Tools, Console.WriteLine).Run("systemctl", "try-restart", "akkaha").ConfigureAwait(false);
        Console.WriteLine($"AkkaHa has the watchdog ({facts.Identity}).");
    }
}
