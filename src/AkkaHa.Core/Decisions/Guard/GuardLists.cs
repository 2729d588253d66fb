using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Starts;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions.Guard;

/// <summary>A start guard reports to the CRM. It changes its list only on the reply to its latest report.</summary>
/// <param name="Boot">The host.</param>
/// <param name="Digest">The digest of the list on its disk.</param>
/// <param name="IsEnforcing">Whether its hook is installed and was seen to fire.</param>
/// <param name="Copies">The guests found there after the list was stored; null if the host did not scan.</param>
internal sealed record GuardReport(Boot Boot, long Digest, bool IsEnforcing, ImmutableSortedSet<ResourceId>? Copies)
{
    /// <summary>The digest that asks for the list.</summary>
    public const long NoList = -1;
}

/// <summary>The reply to a <see cref="GuardReport"/>.</summary>
/// <param name="List">The list to store; null to keep the present one.</param>
/// <param name="IsSettled">Whether the committed acknowledgements match the report.</param>
internal sealed record GuardReply(ImmutableList<GuardEntry>? List, bool IsSettled)
{
    /// <summary>With a list, the guests that it leaves out: ignored and disabled ones, and all if disarmed.</summary>
    public ImmutableSortedSet<Guid> Unlisted { get; init; } = [];

    /// <summary>The ids of those guests.</summary>
    public ImmutableSortedSet<ResourceId> UnlistedIds { get; init; } = [];

    /// <summary>With a list, the last entry of the log that it reflects.</summary>
    public Token AsOf { get; init; }
}

/// <summary>
/// Keeps the guards' lists current. What the log records as acknowledged is always on the host's disk: an entry is
/// acknowledged after the host has stored it, and the host drops it after the withdrawal is committed.
/// </summary>
internal static class GuardLists
{
    private static readonly GuardReply _unsettled = new(null, IsSettled: false);

    public static (AcknowledgeGuard? Command, GuardReply Reply) Decide(
        ClusterState projected, ClusterState committed, GuardReport report, Epoch epoch)
    {
        var node = report.Boot.Node;
        var acknowledged = GuardedHosts.Acknowledged(projected, node);
        var isAdmitted = projected.Nodes.GetValueOrDefault(node) is { IsOnline: true } host
            && host.Admitted == report.Boot;
        if (!isAdmitted || !acknowledged.SetEquals(GuardedHosts.Acknowledged(committed, node)))
            return (null, _unsettled);

        var guests = committed.Resources.Values.Where(guest => GuardedHosts.IsListed(committed, guest)).ToList();
        var list = guests.ConvertAll(GuardedHosts.EntryOf);
        var stale = report.IsEnforcing ? acknowledged.Except(list.Select(entry => entry.Fingerprint)) : acknowledged;
        if (!stale.IsEmpty)
            return (new AcknowledgeGuard(node, [], stale), _unsettled);
        if (report.Digest != GuardEntry.Digest(list))
            return (null, ListReply(committed, [.. list], epoch));
        // A paused start keeps its entry unacknowledged for as long as its backup lasts.
        var isComplete = guests.Zip(list)
            .All(each => acknowledged.Contains(each.Second.Fingerprint) || HasPermit(each.First, report.Boot));
        if (!report.IsEnforcing || isComplete)
            return (null, new GuardReply(null, IsSettled: true));

        var added = list.Where(entry => IsAccountedFor(projected.Resources.GetValueOrDefault(entry.Id), report))
            .Select(entry => entry.Fingerprint).ToImmutableSortedSet().Except(acknowledged);
        return (added.IsEmpty ? null : new AcknowledgeGuard(node, added, []), _unsettled);
    }

    private static GuardReply ListReply(ClusterState state, ImmutableList<GuardEntry> list, Epoch epoch)
    {
        var unlisted = state.Resources.Values.Where(guest => !guest.Removed && !GuardedHosts.IsListed(state, guest))
            .ToList();
        return new(list, IsSettled: false)
        {
            Unlisted = [.. unlisted.Select(guest => guest.Definition.Uuid)],
            UnlistedIds = [.. unlisted.Select(guest => guest.Id)],
            AsOf = new(epoch, state.AppliedIndex),
        };
    }

    private static bool HasPermit(ResourceRecord guest, Boot boot) =>
        guest.HasStartPermit && guest.MayRun.Contains(boot);

    // A list does nothing about a copy that started before it arrived, or that has a permit.
    private static bool IsAccountedFor(ResourceRecord? guest, GuardReport report) =>
        guest is not null && report.Copies is { } copies && !guest.Unheard.Contains(report.Boot)
        && (!copies.Contains(guest.Id) || guest.Owner?.Boot == report.Boot);
}
