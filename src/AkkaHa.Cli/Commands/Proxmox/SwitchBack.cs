using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Devices.Drivers.Proxmox;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cli.Commands.Proxmox;

/// <summary>
/// Returns to Proxmox's own HA daemons. The nodes' locks stay pinned until AkkaHa has released every guest: a manager
/// that gets one takes it for a fence.
/// </summary>
internal sealed class SwitchBack(SwitchSteps steps)
{
    // The package may have been removed from a node, which has returned its watchdog.
    private const string ReturnWatchdog = "if command -v akkaha >/dev/null; then akkaha proxmox watchdog --release; fi";

    /// <summary>Whether Proxmox's own daemons would stay locked out if AkkaHa were uninstalled now.</summary>
    public static bool IsDue => new HaLocks(new()).IsAnyPinned;

    /// <summary>Prints the plan, and carries it out if <paramref name="confirm"/> agrees.</summary>
    public async Task Run(Func<Task<bool>> confirm)
    {
        var view = steps.ReadComplete();
        var status = await steps.Ask(StatusRequest.Instance).ConfigureAwait(false);
        var known = await steps.Guests().ConfigureAwait(false);
        if (known.Resources.Find(IsInTransit) is { } busy)
            throw SwitchSteps.Refusal($"{busy.Id} is neither started nor stopped. See: akkaha explain {busy.Id}");
        var unlisted = new UnlistedGuests(steps, view, known, status);
        steps.Print("Proxmox's own HA daemons will take over. No guest restarts. AkkaHa will:");
        string[] plan =
        [
            .. unlisted.Plan(),
            "release all Proxmox guests; they have no manager until the switch is complete",
            "return each node's watchdog to watchdog-mux; that restarts the node's daemon",
            $"unpin the locks, and start pve-ha-crm and pve-ha-lrm on {string.Join(", ", view.Members)}",
        ];
        foreach (var step in plan)
            steps.Print($"  - {step}");
        foreach (var loss in Losses(view, known).Union(unlisted.Losses))
            steps.Print($"Not carried over: {loss}");
        if (!await confirm().ConfigureAwait(false))
            return;

        await SwitchSteps.Continuable(
            () => Leave(view, unlisted),
            "Guests keep running, but may be unprotected. To continue, repeat: akkaha proxmox switch-back\n"
            + "To return to AkkaHa: akkaha proxmox switch-over").ConfigureAwait(false);
    }

    // The guests of a node without its daemon wait for a fence, and Proxmox's HA takes them where they are.
    private static bool IsInTransit(ResourceRecord guest) =>
        guest.Actual is ActualState.Starting or ActualState.Stopping or ActualState.Migrating or ActualState.Relocating;

    private static IEnumerable<string> Losses(ProxmoxView view, ResourceReply known)
    {
        var guests = known.Resources.ConvertAll(guest => guest.Definition).FindAll(guest => view.IsHaManaged(guest.Id));
        return guests.Where(guest => guest.Health is not null).Select(guest => $"the health check of {guest.Id}")
            .Concat(guests.Where(guest => guest.BootOrder is not null || !guest.After.IsEmpty)
                .Select(guest => $"the start order of {guest.Id}"))
            .Concat(known.Rules.Where(rule => !rule.Strict && guests.Exists(guest => rule.Resources.Contains(guest.Id)))
                .Select(rule => $"the rule {rule.Name}, because Proxmox has only strict rules between guests"));
    }

    private async Task Leave(ProxmoxView view, UnlistedGuests unlisted)
    {
        var stock = new StockManager(steps.Host);
        if (view is { HasGoneIn: false, IsHaManagerMasked: true })
            stock.ForgetRequests();
        await unlisted.List().ConfigureAwait(false);
        await unlisted.Activate().ConfigureAwait(false);
        // From now on, the daemons neither follow the files nor write to them.
        steps.Print("unpin the lock of the manager");
        steps.Locks.UnpinManager();
        await steps.Until(ReleaseGuests).ConfigureAwait(false);
        var isIdle = (await steps.Ask(StatusRequest.Instance).ConfigureAwait(false)).Resources.IsEmpty;
        await steps.Restarting(ReturnWatchdog, isAtOnce: isIdle).ConfigureAwait(false);
        // Without a pin, the file belongs to a CRM of Proxmox.
        if (steps.Locks.IsAnyPinned)
            stock.ForgetGuests();
        steps.Print("unpin the locks of the nodes");
        steps.Locks.Unpin();
        var units = string.Join(' ', HaExclusion.Units);
        await steps.OnAll($"systemctl unmask {units} && systemctl start {units}").ConfigureAwait(false);
        steps.Print("Proxmox's own HA has the guests now. See: ha-manager status");
    }

    private async Task<string?> ReleaseGuests()
    {
        var guests = (await steps.Guests().ConfigureAwait(false)).Resources;
        foreach (var guest in guests)
            await steps.Submit($"release {guest.Id}", new RemoveResource(guest.Id) { Purge = true })
                .ConfigureAwait(false);
        return guests.IsEmpty ? null : $"AkkaHa has not released {guests[0].Id}";
    }
}
