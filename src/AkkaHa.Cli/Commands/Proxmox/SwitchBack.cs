using AkkaHa.Cli.Import;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Operator;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cli.Commands;

/// <summary>Moves guests from AkkaHa to ha-manager, which ignores each until AkkaHa has removed it.</summary>
internal static class SwitchBack
{
    public static async Task<int> Run(OperatorClient client, NodeEndpoint endpoint, ProxmoxSteps steps)
    {
        var view = steps.ReadQuorate();
        var known = await client.Resources(endpoint, null).ConfigureAwait(false);
        if (known.IsStale)
            throw new InvalidOperationException("Nothing was changed: no CRM answers. See: akkaha status");
        var guests = known.Resources.FindAll(guest => guest.Definition.Driver?.Name == DriverDefinition.Proxmox);
        if (guests.Find(guest => guest.Actual is not (ActualState.Started or ActualState.Stopped)) is { } busy)
        {
            throw new InvalidOperationException(
                $"Nothing was changed: {busy.Id} is neither started nor stopped. See: akkaha explain {busy.Id}");
        }

        var handed = guests.FindAll(guest => !guest.Definition.IsCanary && !view.IsHaManaged(guest.Id));
        var hasRules = File.Exists("/usr/share/perl5/PVE/HA/Rules.pm");
        var export = new ProxmoxHaExport(
            ProxmoxHa.Read(steps.Host.Etc + "/ha"), hasRules, handed.ConvertAll(guest => guest.Definition));
        foreach (var loss in export.Losses(known.Rules))
            Console.WriteLine($"Not carried over: {loss}");
        foreach (var arguments in export.Commands(known.Groups, known.Rules))
            await steps.Run(["ha-manager", .. arguments]).ConfigureAwait(false);
        foreach (var guest in guests)
        {
            var remove = new RemoveResource(guest.Id) { Purge = true };
            await steps.Do($"remove {guest.Id} from AkkaHa", () => client.Ask(endpoint, new Submit(remove)))
                .ConfigureAwait(false);
            if (handed.Contains(guest) && guest.Requested is RequestedState.Started or RequestedState.Stopped)
            {
                var state = guest.Requested == RequestedState.Started ? "started" : "stopped";
                await steps.Run("ha-manager", "set", guest.Id.ToString(), "--state", state).ConfigureAwait(false);
            }
        }

        var result = $"Guests switched to ha-manager: {handed.Count}.";
        return await steps.Finish(client, endpoint, "akkaha proxmox watchdog --release", result).ConfigureAwait(false);
    }
}
