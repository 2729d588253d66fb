using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Guests;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions.Placement;

/// <summary>Decides from the nodes' own checks where a guest's driver could start it.</summary>
internal static class DriverFit
{
    public static string? Refusal(ResourceRecord resource, NodeReport report) =>
        CertainRefusal(resource, report) ?? Doubt(resource, report);

    /// <summary>Why the start would probably fail, if only a real start can tell.</summary>
    public static string? Doubt(ResourceRecord resource, NodeReport? report) =>
        report is null || resource.Owner?.Node == report.Session.Node ? null : DoubtOf(resource.Definition, report);

    /// <summary>The same, even on the guest's own node.</summary>
    public static string? DoubtOf(ResourceDefinition guest, NodeReport report) =>
        !report.Standby.Proofs.IsEmpty && report.ProofFor(guest)?.Failure is { } failure
            ? $"it cannot start any guest: {failure}"
            : report.Standby.Doubts.GetValueOrDefault(guest.Id);

    /// <summary>The observations for an operator who overrides the nodes' doubts.</summary>
    public static Observations WithoutDoubts(Observations seen) => seen with
    {
        Reports = seen.Reports.ToImmutableSortedDictionary(
            each => each.Key,
            each => each.Value with { Standby = StandbyStatus.None with { Supplies = each.Value.Standby.Supplies } }),
    };

    /// <summary>Why the start must not even be tried.</summary>
    public static string? CertainRefusal(ResourceRecord resource, NodeReport report)
    {
        var node = report.Session.Node;
        if (resource.Owner?.Node == node)
            return null;
        if (BindingByDisks(resource, report) is { } binding)
            return $"{resource.Id} is bound to {resource.LastNode}. {binding.TrimEnd('.')}";
        return resource.Definition.Driver is { BoundBecause: { } reason } driver && driver.Source != node
            && report.Drivers.Contains(driver.Name)
                ? $"{resource.Id} is bound to {driver.Source}. {reason.TrimEnd('.')}"
                : Inability(resource, report);
    }

    /// <summary>Why the start would fail, even if an operator accepted other data or devices.</summary>
    public static string? Inability(ResourceRecord resource, NodeReport report)
    {
        var node = report.Session.Node;
        // Its first start and one in place are tried, so that a mistake in its record ends in an error.
        if (resource.Definition.Driver is not { } driver)
            return (resource.LastNode ?? node) == node ? null : report.CannotRun.GetValueOrDefault(resource.Id);
        return report.Drivers.Contains(driver.Name)
            ? report.CannotRun.GetValueOrDefault(resource.Id)
            : $"it does not have the driver {driver.Name}";
    }

    /// <summary>Why a running guest cannot migrate live to the node; null if it can, or the node has not checked yet.</summary>
    public static string? LiveRefusal(ResourceRecord resource, NodeReport? report) =>
        report is { CannotReceive.IsEmpty: false } && resource.Owner is { } owner && owner.Node != report.Session.Node
            ? report.CannotReceive.GetValueOrDefault(resource.Id)
            : null;

    /// <summary>The guests that none of the other reporting nodes could start, each with a message.</summary>
    public static ImmutableSortedDictionary<ResourceId, string> WithoutFailover(ClusterState state, Observations seen)
    {
        var found = ImmutableSortedDictionary<ResourceId, string>.Empty;
        var refused = seen.Reports.Values.SelectMany(
            report => report.CannotRun.Keys.Concat(report.Disks.Keys).Concat(report.Standby.Doubts.Keys)).ToHashSet();
        var isHostBroken = seen.Reports.Values
            .Any(report => report.Standby.Proofs.Exists(each => each.Failure is not null));
        foreach (var (id, resource) in state.Resources)
        {
            var driver = resource.Definition.Driver;
            var mayBeRefused = isHostBroken || refused.Contains(id) || resource.Data.Disks.BoundBecause is not null;
            if (resource.Removed || (driver is null && !(resource.IsWanted && mayBeRefused)))
                continue;
            var others = seen.Reports.Where(report => report.Key != resource.LastNode)
                .Select(report => (Node: report.Key, Refusal: Refusal(resource, report.Value))).ToList();
            if (others.Count == 0 || others.Exists(other => other.Refusal is null))
                continue;
            var reasons = others.GroupBy(other => other.Refusal, other => other.Node)
                .Select(nodes => $"{string.Join(", ", nodes)}: {nodes.Key}.");
            var guest = GuestTitles.Of(resource.Definition);
            var why = driver?.BoundBecause ?? resource.Data.Disks.BoundBecause ?? string.Join(' ', reasons);
            found = found.Add(id, $"{guest} cannot fail over: no other node can run it. {why}");
        }

        return found;
    }

    // This node's own finding is the fallback for a guest whose node failed before it could report the binding.
    private static string? BindingByDisks(ResourceRecord resource, NodeReport report) =>
        resource.LastNode is { } home && home != report.Session.Node
            ? resource.Data.Disks.BoundBecause ?? report.Disks.GetValueOrDefault(resource.Id)?.BoundBecause
            : null;
}
