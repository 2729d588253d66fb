using System.Collections.Immutable;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.Decisions.Storages;

/// <summary>
/// What one host has found out about the disks that a command is checked against. It is continued for disks that are
/// added meanwhile: if it began anew, a steady stream of commands could keep one of them waiting until its timeout.
/// </summary>
internal sealed record DiskInspection(NodeName Host)
{
    public DiskSights Found { get; private init; } = DiskSights.None;

    private ImmutableArray<string?> Places { get; init; } = [];

    /// <summary>The disks that it has not covered yet.</summary>
    public IEnumerable<DiskUse> Lacks(IEnumerable<DiskUse> disks)
    {
        var covered = Places.ToHashSet(StringComparer.Ordinal);
        return disks.Where(use => !covered.Contains(use.Identity.Place));
    }

    public DiskInspection With(IEnumerable<DiskUse> disks, DiskSights found) => this with
    {
        Places = [.. Places, .. disks.Select(use => use.Identity.Place)],
        Found = new(found.Real.SetItems(Found.Real)) { Bindings = found.Bindings.SetItems(Found.Bindings) },
    };
}
