using AkkaHa.Core.Decisions.Crm;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Inventory.Pacemaker;

namespace AkkaHa.Cli.Commands.Pacemaker;

/// <summary>What a switch from Pacemaker takes, and what it leaves.</summary>
/// <param name="Cib">Pacemaker's configuration.</param>
/// <param name="Guests">All of its guests.</param>
/// <param name="Fences">Its fence devices.</param>
/// <param name="WatchdogObstacle">Why SBD cannot hand over a host's watchdog; null if it can.</param>
internal sealed record SwitchPlan(Cib Cib, List<PacemakerGuest> Guests, FenceImport Fences, string? WatchdogObstacle)
{
    public List<PacemakerGuest> Taken => Guests.FindAll(guest => guest.Obstacle is null);

    public List<PacemakerGuest> ToAdopt => Taken.FindAll(guest => !guest.IsDone);

    /// <summary>Guests that an earlier run has released, and that AkkaHa has then refused.</summary>
    public List<PacemakerGuest> ToReturn =>
        Guests.FindAll(guest => guest is { Obstacle: not null, Found: not null, Resource.IsReleased: true });

    /// <summary>Why Pacemaker keeps running; null if it is stopped.</summary>
    public string? WhyPacemakerStays => Cib.Resources
        .Where(each => each is { IsFenceDevice: false, IsProbe: false, Id: not CibResource.Drain })
        .Except(Taken.Select(guest => guest.Resource)).Select(each => each.Id).ToList() is [_, ..] others
        ? $"it keeps {string.Join(", ", others)}"
        : WatchdogObstacle;

    public bool TakesWatchdogs => WhyPacemakerStays is null && new CibFencing(Cib).TrustsWatchdog;

    /// <summary>The id of each guest that is taken, by that of its resource.</summary>
    public Dictionary<string, ResourceId> Ids(GuestSelection selection) =>
        Taken.ToDictionary(
            guest => guest.Resource.Id,
            guest => guest.AdoptedAs ?? (guest.Found is { Copy: var copy }
                ? selection.Addition(copy).Definition.Id
                : selection.TakeFreeId([])));

    /// <param name="ids">The result of <see cref="Ids"/>.</param>
    /// <param name="nameOf">AkkaHa's name for a node.</param>
    public IEnumerable<string> Lines(Dictionary<string, ResourceId> ids, Func<string, NodeName> nameOf)
    {
        var placement = new PlacementImport(Cib, ids, nameOf);
        yield return "AkkaHa will take over from Pacemaker. No guest restarts. It will:";
        if (Fences.Devices.Select(device => device.Id).ToList() is [_, ..] devices)
            yield return $"  - add and test the fence devices {string.Join(", ", devices)}";
        foreach (var node in Cib.Nodes.Where(node => node.IsInStandby && ToAdopt.Count > 0))
            yield return $"  - put {nameOf(node.Name)} into maintenance, as it is in standby";
        foreach (var guest in ToAdopt)
        {
            var first = placement.Predecessors(guest.Resource).Select(each => ids[each.Id]).Distinct().ToList();
            yield return $"  - adopt {guest.Resource.Id} as {ids[guest.Resource.Id]}, "
                + (guest.Host is { } host ? $"running on {host}" : "stopped")
                + (placement.GroupOf(guest.Resource, guest.Host) is { } group ? $"; group {group.Describe()}" : "")
                + (first.Count > 0 ? $"; after {string.Join(' ', first)}" : "");
        }

        foreach (var rule in placement.Rules)
            yield return $"  - have the rule {rule.Name}: {rule.Describe()}";
        foreach (var guest in ToReturn)
            yield return $"  - return {guest.Resource.Id} to Pacemaker";
        yield return WhyPacemakerStays is { } why
            ? $"  - leave Pacemaker running, with its fencing: {why}"
            : "  - stop and mask Pacemaker and Corosync on all hosts";
        if (new HostServices(Cib).Vital is [_, ..] services && Taken.Count > 0)
        {
            yield return $"  - add the clone {CibResource.Drain}, which moves the guests off a host before Pacemaker "
                + $"stops {string.Join(", ", services)} there";
        }

        if (TakesWatchdogs)
        {
            yield return "  - take each host's watchdog from SBD, which restarts the host's daemon";
            yield return "  - rely on softdog, or on a virtual host's watchdog, where SBD does. If such a host hangs "
                + "in part or is paused, a guest can run twice, as it can now";
        }

        foreach (var guest in Guests.Except(Taken))
            yield return $"Stays with Pacemaker: {guest.Resource.Id}. {guest.Obstacle}";
        foreach (var loss in placement.Losses.Concat(Fences.Losses))
            yield return $"Not taken: {loss}.";
    }
}
