using System.CommandLine;
using AkkaHa.Cli.Setup;
using AkkaHa.Devices.Drivers.Proxmox;
using AkkaHa.Node.Settings;
using AkkaHa.Operator;

namespace AkkaHa.Cli.Commands.Proxmox;

/// <summary>
/// Keeps the package on a node without which the cluster would have no HA manager. The other nodes must keep a
/// majority: without one, they can neither recover a guest nor switch back.
/// </summary>
internal static class RemovalCheck
{
    public static Command Create()
    {
        var config = ConfigOption.Create();
        var command = new Command("check-removal", "Fail if Proxmox would have no HA without this node.") { config };
        command.Hidden = true;
        command.SetAction((parsed, stop) => CommandRunner.Run(async () =>
        {
            // A node that has left Proxmox's cluster keeps an old copy of its files.
            if (ProxmoxView.Read(SwitchSteps.ThisHost()) is not { IsQuorate: true, HasGoneIn: true })
                return ExitCodes.Ok;
            var settings = SettingsReader.ReadFile(parsed.GetValue(config)!.FullName);
            var others = settings.Nodes.Values.Where(node => node.Name != settings.Node);
            var listen = await Task.WhenAll(others.Select(node => FirstStart.Listens(node, stop)))
                .ConfigureAwait(false);
            return Refusal(listen.Count(isUp => isUp), settings.Nodes.Count) is { } refusal
                ? throw new OperatorException(refusal)
                : ExitCodes.Ok;
        }));
        return command;
    }

    public static string? Refusal(int othersRunning, int nodes) => othersRunning * 2 > nodes ? null
        : "AkkaHa is Proxmox's HA manager, and would have no majority without this node, so no guest would be "
            + "protected. The package was not removed. Run first: akkaha proxmox switch-back";
}
