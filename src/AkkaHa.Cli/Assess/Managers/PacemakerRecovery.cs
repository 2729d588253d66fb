using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Protection;
using AkkaHa.Devices.Inventory.Pacemaker;

namespace AkkaHa.Cli.Assess.Managers;

/// <summary>Where Pacemaker would start guests once it has fenced their hosts, or why nowhere.</summary>
/// <param name="cib">The cluster.</param>
/// <param name="failure">The failure.</param>
/// <param name="survivors">The nodes that stay online.</param>
/// <param name="fileOn">A guest's file on a host; null if it has none.</param>
internal sealed class PacemakerRecovery(
    Cib cib, Failure failure, List<CibNode> survivors, Func<NodeName, CibResource, DomainFile?> fileOn)
{
    private readonly List<CibConstraint> _constraints = CibConstraint.AllOf(cib);

    /// <summary>
    /// After a failed start, Pacemaker bans the guest from that node and schedules again. So does this.
    /// </summary>
    public Dictionary<AssessedGuest, Outcome> Of(
        Dictionary<AssessedGuest, CibResource> guests,
        Func<List<(string Resource, string Node)>, Dictionary<string, string>?> schedule)
    {
        if (guests.Count == 0)
            return [];
        var bans =
            from guest in guests
            from node in survivors
            where Against(guest.Key, guest.Value, node) is { StartFails: true } && LeavesAfterFailure(guest.Value)
            select (guest.Value.Id, node.Name);
        var starts = schedule([.. bans]);
        return guests.ToDictionary(guest => guest.Key, guest => starts is null
            ? Outcome.Down(guest.Key, Reasons.NoVerdict, "crm_simulate gave no answer. Run this as root on a "
                + "cluster node that has Pacemaker 2.1 or later, and see: crm_verify --live-check")
            : survivors.Find(node => node.Name == starts.GetValueOrDefault(guest.Value.Id)) is { } target
                ? Start(guest.Key, guest.Value, target)
                : new(guest.Key) { Objection = WhyNowhere(guest.Key, guest.Value) });
    }

    private bool LeavesAfterFailure(CibResource resource) => cib.Options.Flag("start-failure-is-fatal") != false
        || resource.Meta.Score("migration-threshold") is > 0 and < CibValues.Infinity;

    private Outcome Start(AssessedGuest guest, CibResource resource, CibNode node)
    {
        var (hindrance, target) = (Against(guest, resource, node), PacemakerRules.NameOf(node));
        if (hindrance is { StartFails: true })
            return new(guest) { Objection = hindrance.Answer };
        failure.Place(guest, target);
        return new(guest) { Target = target, Objection = hindrance?.Answer };
    }

    private Hindrance? Against(AssessedGuest guest, CibResource resource, CibNode node)
    {
        var (host, path) = (PacemakerRules.NameOf(node), resource.ConfigFile);
        var found = failure.Against(guest, host);
        if (found is { StartFails: true } || found?.Answer.Reason == Reasons.StandbySilent)
            return found;
        if (fileOn(host, resource) is not { } file)
            return Hindrance.On(host, Reasons.CannotStart, $"{path} is missing or invalid (copy it there)", true);
        var difference = guest.Definition.Disks.Find(disk => file.Lacks(disk.Path)) is { } added
            ? $"It would start without {added.Path}, which {path} on {host} lacks. Update that file from: virsh dumpxml"
            : fileOn(guest.Host, resource) is { } own && !own.IsSameAs(file)
                ? $"{path} differs between {guest.Host} and {host}, so it would get other hardware. Copy it there"
                : null;
        return difference is null ? found : new(new(Reasons.NotReplicated, null, difference), StartFails: false);
    }

    private Answer WhyNowhere(AssessedGuest guest, CibResource resource)
    {
        var excluded = survivors.ConvertAll(node => Exclusion(resource, node) is { } why
            ? Hindrance.On(PacemakerRules.NameOf(node), Reasons.NoRoom, why, startFails: true)
            : Against(guest, resource, node));
        if (excluded.Count > 0 && excluded.TrueForAll(hindrance => hindrance is { StartFails: true }))
            return Hindrance.OfAll([.. excluded.OfType<Hindrance>()]);
        var ties = _constraints.FindAll(each => each.Resources.Contains(resource)
            && (each.Kind == ConstraintKind.Location ? !each.IsPlain : each.IsMandatory));
        List<string> causes =
            ties.Count == 0 ? [] : [$"the constraint {string.Join(" or ", ties.Select(tie => tie.Id).Distinct())}"];
        if (cib.Options["placement-strategy"] is not (null or "default"))
            causes.Add("the nodes' utilization");
        var see = $"crm_simulate --live-check --run --show-scores --node-fail {guest.Host}";
        // One run of the scheduler does not show what follows once an agent has changed its promotion score.
        var mayFollow = ties.SelectMany(tie => tie.Resources).Any(other => other.IsPromotable);
        return mayFollow ? new(Reasons.NotPlaced, null, $"It waits for the promotion of another resource. See: {see}")
            : causes.Count == 0 ? new(Reasons.NoRoom, null, $"Pacemaker would start it nowhere. See: {see}")
            : new(Reasons.NoRoom, null, $"{string.Join(" or ", causes)} keeps it off the other hosts. "
                + $"Relax that, or add a host. See: {see}");
    }

    private string? Exclusion(CibResource resource, CibNode node)
    {
        var ban = _constraints.Find(each =>
            each.Score < 0 && each.Nodes.Contains(node.Name) && each.Resources.Contains(resource));
        return node.IsInStandby ? $"the node is in standby (crm_standby --node {node.Name} --delete)"
            : node.IsInMaintenance
                ? $"the node is in maintenance (crm_attribute --node {node.Name} --name maintenance --delete)"
            : node.HasFailedToStart(resource) || node.Failures(resource) >= Threshold(resource)
                ? $"it has failed before (crm_resource --cleanup --resource {resource.Id})"
            : cib.ScoreOf(resource, node, _constraints) >= 0 ? null
            : ban is null ? "no location constraint allows it (add one)"
            : $"a constraint bans it (cibadmin --delete --xpath \"//*[@id='{ban.Id}']\")";
    }

    private static int Threshold(CibResource resource) =>
        resource.Meta.Score("migration-threshold") is > 0 and var limit ? limit : CibValues.Infinity;
}
