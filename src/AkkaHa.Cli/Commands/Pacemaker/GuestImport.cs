using AkkaHa.Core.Decisions.Crm;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Devices.Inventory.Pacemaker;

namespace AkkaHa.Cli.Commands.Pacemaker;

/// <summary>A guest's file on one node, and the domain that it defines.</summary>
internal sealed record GuestFile(NodeName Node, string Domain, Guid? Uuid);

/// <summary>A VirtualDomain resource, and what AkkaHa's nodes know of its domain.</summary>
internal sealed record PacemakerGuest(CibResource Resource, GuestFile? File)
{
    /// <summary>Its unmanaged domain. One that Pacemaker has stopped usually has none.</summary>
    public GuestChoice? Found { get; init; }

    public ResourceId? AdoptedAs { get; init; }

    /// <summary>Why it stays with Pacemaker, with the remedy; null if it is taken.</summary>
    public string? Obstacle { get; init; }

    public NodeName? Host => Found is { Copy.Guest.IsOff: false } ? Found.Copy.Node : null;

    public bool IsDone => AdoptedAs is not null;
}

/// <summary>Decides which of Pacemaker's guests are taken over.</summary>
internal static class GuestImport
{
    public static PacemakerGuest Find(
        CibResource resource, GuestFile? file, GuestSelection selection, IEnumerable<ResourceRecord> known)
    {
        var copies = selection.Copies.FindAll(copy => copy.Guest.Name == file?.Domain);
        var adopted = known.FirstOrDefault(each => !each.Removed && (each.Definition.Name == file?.Domain
            || each.Definition.Uuid == file?.Uuid
            || copies.Exists(copy => copy.Guest.Definition.Uuid == each.Definition.Uuid)));
        // The agent ignores definitions in libvirt, so of those only the one that is made from its file counts.
        var meant = copies.Find(copy => !copy.Guest.IsOff) ?? copies.Find(copy => copy.Node == file!.Node);
        return new(resource, file)
        {
            AdoptedAs = adopted?.Id,
            Found = adopted is null && meant is not null ? selection.Choose(meant, meant.Node) : null,
        };
    }

    /// <summary>Gives each guest its obstacle.</summary>
    /// <param name="cib">The configuration.</param>
    /// <param name="guests">All of its guests.</param>
    /// <param name="whyStuck">Why no other node can run a guest; null if one can.</param>
    public static List<PacemakerGuest> Judge(
        Cib cib, IEnumerable<PacemakerGuest> guests, Func<PacemakerGuest, string?> whyStuck)
    {
        var judged = guests
            .Select(guest => guest with { Obstacle = guest.IsDone ? null : Own(cib, guest) ?? whyStuck(guest) })
            .ToList();
        var ties = CibConstraint.AllOf(cib).FindAll(each => each.IsMandatory && each.Kind != ConstraintKind.Location);
        var services = new HostServices(cib).All;
        // A guest that stays keeps those that are tied to it.
        for (var isSettled = false; !isSettled;)
        {
            var taken = judged.Where(guest => guest.Obstacle is null).Select(guest => guest.Resource).ToHashSet();
            judged = judged.ConvertAll(guest => guest is { Obstacle: null, IsDone: false }
                ? guest with { Obstacle = Tie(guest.Resource, ties, [.. taken, .. services]) }
                : guest);
            isSettled = judged.Count(guest => guest.Obstacle is null) == taken.Count;
        }

        return judged;
    }

    private static string? Own(Cib cib, PacemakerGuest guest) => guest switch
    {
        { Resource.IsCloned: true } => "It is part of a clone. Make it a resource of its own.",
        _ when guest.Resource.Meta["remote-node"] is not null =>
            "It is a guest node, in which Pacemaker runs resources. Delete its meta attribute remote-node.",
        _ when guest.Resource.Parameters["hypervisor"] is not (null or "" or "qemu:///system") =>
            "Its hypervisor is not qemu:///system.",
        _ when guest.Resource.Parameters["backingfile"] is [_, ..] =>
            "The agent creates its disk. Delete its parameter backingfile.",
        { Resource: { IsManaged: false, IsReleased: false } } =>
            "It is unmanaged or in maintenance, so somebody may be working on it. End that first.",
        _ when cib.RemoteHostOf(guest.Resource) is { } remote =>
            $"It runs on the Pacemaker Remote host {remote}. Move it to a cluster node.",
        { File: null } => $"No host has a domain in {guest.Resource.ConfigFile}. Restore that file.",
        { Found.Why: { } why } => why,
        // One that has ended since its release has no manager that could start it.
        { Host: null, Resource: { IsDisabled: false, IsReleased: false } } =>
            "It should run, and does not. Repair or disable it. See: crm_mon --one-shot --failcounts",
        { Host: not null, Resource.IsDisabled: true } => "It is disabled, and still runs. See: crm_mon --one-shot",
        _ => null,
    };

    // Pacemaker would stop or move the other resource, such as the guest's file system, without regard to the guest.
    private static string? Tie(CibResource guest, List<CibConstraint> ties, HashSet<CibResource> harmless) => (
        from tie in ties
        where tie.Resources.Contains(guest)
        let other = tie.Resources.FirstOrDefault(resource => !harmless.Contains(resource))
        where other is not null || tie.Kind == ConstraintKind.Ticket
        select other is null
            ? $"It depends on a ticket. Delete the constraint {tie.Id}."
            : $"'{tie.Id}' ties it to {other.Id}, which stays with Pacemaker. "
                + (other.IsGuest ? "Solve that first." : "Provide that on every host first."))
        .FirstOrDefault();
}
