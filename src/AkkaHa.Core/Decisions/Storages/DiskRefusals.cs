using System.Collections.Immutable;
using AkkaHa.Core.Log;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Core.State.MayRun;

namespace AkkaHa.Core.Decisions.Storages;

/// <summary>
/// Refuses a disk that belongs to another guest, since both would write it (S1, docs/safety.md). Disks are compared by
/// identity, not by name. A running copy keeps the disks that it started with, whatever its definition says now.
/// </summary>
internal static class DiskRefusals
{
    /// <summary>
    /// The disks that a node must inspect before the definitions can be validated, their own first; none if the names
    /// suffice.
    /// </summary>
    public static IEnumerable<DiskUse> ToInspect(
        ClusterState state, params IReadOnlyList<ResourceDefinition> definitions)
    {
        var own = definitions.SelectMany(DiskUse.Of);
        var all = own.Concat(state.Resources.Values.SelectMany(r => r.StartedAs is { } started
            ? DiskUse.Of(r.Definition).Concat(DiskUse.Of(started))
            : DiskUse.Of(r.Definition)));
        // Server names are resolved only if nothing else distinguishes one of these guests' disks from another disk.
        var ownKeys = own.Where(IsRemote).Select(use => use.Identity.Key).ToHashSet(StringComparer.Ordinal);
        var alike = all.Where(use => IsRemote(use) && ownKeys.Contains(use.Identity.Key))
            .GroupBy(use => use.Identity.Key, StringComparer.Ordinal)
            .Where(uses => uses.DistinctBy(use => use.Identity.Place).Count() > 1);
        return all.Where(use => use.Identity is { Path: not null } or { Socket: not null })
            .Concat(alike.SelectMany(uses => uses));

        static bool IsRemote(DiskUse use) => use.Identity is { Path: null, Servers.IsEmpty: false };
    }

    /// <summary>
    /// Whether a guest has got a disk that an inspection did not cover. It may be an alias of one of the new disks.
    /// </summary>
    public static bool MissesDisks(
        ClusterState state, IReadOnlyList<ResourceDefinition> definitions, IEnumerable<DiskUse> inspected) =>
        ToInspect(state, definitions).Select(use => use.Identity.Place)
            .Except(inspected.Select(use => use.Identity.Place)).Any();

    /// <summary>
    /// The node that reaches most of the definition's storages, and so can resolve its disk names. The CRM's node wins
    /// a tie.
    /// </summary>
    public static NodeName Inspector(ClusterState state, ResourceDefinition definition, Observations seen, NodeName self)
    {
        var storages = DiskUse.Of(definition).Select(use => use.Disk.Storage).Distinct().ToList();
        int Reached(NodeReport report) => storages.Count(storage => report.Storages.GetValueOrDefault(storage) is { IsUp: true });
        return (from node in state.Nodes.Values
                where node.IsOnline
                let report = seen.ReportOf(node)
                where report is not null && Reached(report) > 0
                orderby Reached(report) descending, node.Name == self descending
                select node.Name).DefaultIfEmpty(self).First();
    }

    /// <summary>The refusal with its remedy; null if no disk is shared with another resource.</summary>
    public static string? Of(ClusterState state, ResourceDefinition definition, DiskSights seen)
    {
        // A guest keeps the disks that it has, whatever else changes.
        if (IsKnown(state, definition))
            return null;
        var wanted = new Dictionary<string, List<DiskUse>>(StringComparer.Ordinal);
        foreach (var use in DiskUse.Of(definition, seen))
        {
            if (!use.Identity.IsKnown)
                return $"{definition.Id}: cannot identify the disk {use.Disk.Path}; expected a path, a URL, "
                    + "or JSON in double quotes that names a driver and its file or server.";
            if (Clash(wanted, use) is { } twice)
                return $"{definition.Id}: the disk {use.Disk.Path} on storage {use.Disk.Storage} is listed "
                    + $"twice{Alias(use, twice)}; list each disk once.";
            if (!wanted.TryGetValue(use.Identity.Key, out var same))
                wanted[use.Identity.Key] = same = [];
            same.Add(use);
        }

        if (wanted.Count == 0)
            return null;
        foreach (var (_, other) in state.Resources)
        {
            if (other.Id == definition.Id)
                continue;
            if (!other.Removed && Clash(wanted, other.Definition, seen) is var (mine, theirs))
                return $"{Belongs(definition, mine, theirs, other)}. Give it a disk of its own, or remove that resource first.";
            // A removed or reconfigured guest keeps its old disks while a copy may be alive. It may also use the new
            // ones, since disks can be moved live.
            if (other.MayRun.IsEmpty
                || (Clash(wanted, other.Running, seen) ?? Clash(wanted, other.Definition, seen)) is not var (held, by))
                continue;
            return Belongs(definition, held, by, other) + (other.Removed
                ? ", which was removed and may still run; stop that guest, or wait until its nodes have answered."
                : ", which may still run with it until its next restart. Stop that guest first.");
        }

        return null;
    }

    /// <summary>
    /// Records that a guest has borrowed another's disk, as soon as its followed definition shows that. When the
    /// disk's own guest needs it, the borrower's host may be silent.
    /// </summary>
    public static ImmutableArray<LogCommand> Borrowings(ClusterState state, LogCommand command, DiskSights seen)
    {
        if (command is not SetResource { Definition: { Driver.IsFollowed: true } read } || IsKnown(state, read))
            return [];
        var wanted = DiskUse.Of(read, seen).GroupBy(use => use.Identity.Key, StringComparer.Ordinal)
            .ToDictionary(same => same.Key, same => same.ToList(), StringComparer.Ordinal);
        return
        [
            .. from other in state.Resources.Values
               where other.Id != read.Id && !other.Removed && !other.Borrowers.Contains(read.Id)
                   && Clash(wanted, other.Definition, seen) is not null
               select new NoteBorrower(other.Id, read.Id),
        ];
    }

    /// <summary>Whether a copy of a guest may be alive on that boot with that disk.</summary>
    public static bool MayHold(ClusterState state, ResourceId guest, Boot boot, string disk) =>
        state.Resources.TryGetValue(guest, out var resource) && resource.MayRun.Contains(boot)
        && DiskUse.Of(resource.Running).Any(use => use.Disk.Path == disk);

    /// <summary>
    /// The same, but a guest whose start a restored log may lack holds every disk whose ownership record names it, as
    /// long as it may be alive.
    /// </summary>
    public static bool MayHold(ClusterState state, Observations seen, ResourceId guest, Boot boot, string disk)
    {
        var resource = state.Resources.GetValueOrDefault(guest);
        return resource is { IsStartInDoubt: false }
            ? MayHold(state, guest, boot, disk)
            : resource is { MayRun.IsEmpty: false }
                || seen.Reports.Values.Any(report => report.Of(guest) is { IsReleased: false });
    }

    /// <summary>Whether the resource has these disks and this hardware already.</summary>
    public static bool IsKnown(ClusterState state, ResourceDefinition definition) =>
        state.Resources.TryGetValue(definition.Id, out var known) && !known.Removed
        && known.Definition.Disks.SequenceEqual(definition.Disks) && known.Definition.Hardware == definition.Hardware;

    private static string Belongs(ResourceDefinition definition, DiskUse mine, DiskUse theirs, ResourceRecord other) =>
        $"{definition.Id}: the disk {mine.Disk.Path} on the storage {mine.Disk.Storage}{Alias(mine, theirs)} belongs to {other.Id}";

    private static string Alias(DiskUse one, DiskUse other) =>
        one.Disk.Path == other.Disk.Path ? "" : $", which is {other.Disk.Path},";

    private static (DiskUse Mine, DiskUse Theirs)? Clash(
        Dictionary<string, List<DiskUse>> wanted, ResourceDefinition other, DiskSights seen)
    {
        foreach (var theirs in DiskUse.Of(other, seen))
        {
            if (Clash(wanted, theirs) is { } mine)
                return (mine, theirs);
        }

        return null;
    }

    private static DiskUse? Clash(Dictionary<string, List<DiskUse>> wanted, DiskUse other) =>
        wanted.TryGetValue(other.Identity.Key, out var same) ? same.Find(use => use.Identity.ClashesWith(other.Identity)) : null;
}
