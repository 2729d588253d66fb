using AkkaHa.Core.Decisions.Following;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Devices.Drivers.Proxmox;
using AkkaHa.Devices.Drivers.Proxmox.Ha;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cli.Commands.Proxmox;

/// <summary>Writes the guests that only AkkaHa knows, as those of 0.5.0, to Proxmox's HA files.</summary>
internal sealed class UnlistedGuests
{
    private readonly SwitchSteps _steps;
    private readonly List<string[]> _commands;

    public UnlistedGuests(SwitchSteps steps, ProxmoxView view, ResourceReply known, StatusReply status)
    {
        _steps = steps;
        Guests = view.HasGoneIn ? [] :
            [.. known.Resources.Where(guest => !view.IsHaManaged(guest.Id) && view.Guests.ContainsKey(guest.Id))];
        if (Guests.Count == 0)
        {
            (_commands, Losses) = ([], []);
            return;
        }

        var folder = new HaFolder(steps.Host);
        var present = ProxmoxHaManager.Complete(HaParser.Parse(folder.Read(), folder.Features()), view);
        var (wanted, lost) = HaExport.OfIgnored(present, Guests, known.Groups, known.Rules);
        (_commands, Losses) = ([.. new HaManagerCalls(present, wanted).All], lost);
        Policy = status.ShutdownPolicy == new ProxmoxSetup(steps.Host).ShutdownPolicy ? null : status.ShutdownPolicy;
    }

    public List<ResourceRecord> Guests { get; }

    /// <summary>What Proxmox's files cannot express.</summary>
    public List<string> Losses { get; }

    /// <summary>The shutdown policy that these guests have had, if Proxmox has another.</summary>
    private ShutdownPolicy? Policy { get; }

    public IEnumerable<string> Plan()
    {
        if (Guests.Count > 0)
            yield return $"write {string.Join(", ", Guests.Select(guest => guest.Id))} and their rules to /etc/pve/ha";
        if (Policy is { } policy)
            yield return $"set Proxmox's shutdown policy to {policy.Word()}";
    }

    /// <summary>Lists them as ignored, which changes nothing for either manager.</summary>
    public async Task List()
    {
        foreach (var arguments in _commands)
            await _steps.Run(["ha-manager", .. arguments]).ConfigureAwait(false);
        if (Policy is { } policy)
        {
            await _steps.Run("pvesh", "set", "/cluster/options", "--ha", $"shutdown_policy={policy.Word()}")
                .ConfigureAwait(false);
        }
    }

    /// <summary>Gives each its requested state, which a user may have changed since the plan.</summary>
    public async Task Activate()
    {
        foreach (var id in Guests.Select(guest => guest.Id))
        {
            var now = (await _steps.Guests().ConfigureAwait(false)).Resources.Find(guest => guest.Id == id);
            if (now?.Requested is RequestedState.Started or RequestedState.Stopped)
                await _steps.Run("ha-manager", "set", $"{id}", "--state", now.Requested.Word()).ConfigureAwait(false);
        }
    }
}
