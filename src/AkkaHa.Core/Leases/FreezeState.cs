using System.Collections.Immutable;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.Leases;

/// <summary>Decides whether a boot's guests outlive its lease. It survives a restart of the daemon.</summary>
/// <param name="Proposed">The newest terms that the node has proposed.</param>
internal sealed record FreezeState(FreezeTerms Proposed)
{
    /// <summary>The newest permit; null before the first.</summary>
    public FreezePermit? Permit { get; init; }

    /// <summary>The latest position after the permit at which the node is known to be denied.</summary>
    public LogPosition? DeniedAsOf { get; init; }

    /// <summary>Whether the guests keep running regardless of the storage.</summary>
    public bool IsUnconditional => IsPermitted && !Proposed.NeedsStorage && !Permit!.Terms.NeedsStorage;

    /// <summary>Whether the guests can outlive the lease.</summary>
    public bool IsPermitted => DeniedAsOf is null && Permit is { Terms.KeepsGuests: true } && Proposed.KeepsGuests;

    /// <summary>Whether guests that may no longer run are held instead of killed.</summary>
    internal bool MayHold => DeniedAsOf is null && Permit is { Terms.Holds: true } && Proposed.Holds;

    /// <summary>How long the guests may run after their lease and its extension have ended.</summary>
    internal TimeSpan Overrun => DeniedAsOf is null && Permit is not null
        ? new[] { Proposed.Overrun, Permit.Terms.Overrun }.Min()
        : TimeSpan.Zero;

    /// <summary>The guests that are left alone, even after a denial.</summary>
    internal ImmutableSortedSet<ResourceId> Spared => Permit?.Terms.Spared.Intersect(Proposed.Spared) ?? [];

    /// <summary>The highest <see cref="State.ClusterState.GapEpoch"/> that a voter has reported.</summary>
    internal long GapEpoch { get; init; }

    // A node that is cut off cannot know whether its proposal was committed, so it obeys both sets of terms.
    private ImmutableSortedSet<Guid> RequiredAreas => Permit!.Terms.Areas.Union(Proposed.Areas);

    /// <summary>Until when the guests may run; null if nothing extends their lease.</summary>
    /// <param name="writtenAt">An area's newest <see cref="AreaRead.WrittenAt"/>; null if there was none.</param>
    /// <param name="now">CLOCK_BOOTTIME.</param>
    public TimeSpan? Extension(Func<Guid, TimeSpan?> writtenAt, TimeSpan now)
    {
        if (!IsPermitted)
            return null;
        var ttl = Proposed.Ttl < Permit!.Terms.Ttl ? Proposed.Ttl : Permit.Terms.Ttl;
        return (IsUnconditional ? now : Oldest([.. RequiredAreas.Select(writtenAt)])) + ttl;
    }

    /// <summary>Whether the guests may outlive the lease, and a condition holds for each area that they need.</summary>
    public bool IsPermittedWith(Func<Guid, bool> condition) =>
        IsUnconditional || (IsPermitted && RequiredAreas.All(condition));

    /// <summary>Proposes other terms, unless the previous proposal is still open.</summary>
    public FreezeState Propose(FreezeTerms terms)
    {
        var isOpen = Permit?.Terms != Proposed;
        var isSame = terms with { Revision = Proposed.Revision } == Proposed;
        return isOpen || isSame ? this : this with { Proposed = terms with { Revision = Proposed.Revision + 1 } };
    }

    /// <summary>Accepts a permit, unless it is outdated. A permit later than the denial lifts the denial.</summary>
    public FreezeState Accept(FreezePermit permit)
    {
        var hasKnownTerms = permit.Terms == Proposed || permit.Terms == Permit?.Terms;
        var isForeign = Permit is not null && Permit.Cluster != permit.Cluster;
        var isOutdated = (DeniedAsOf ?? Permit?.AsOf)?.IsAfter(permit.AsOf) == true;
        var isKnown = Permit?.AsOf == permit.AsOf && Permit.SaysTheSameAs(permit);
        return !hasKnownTerms || isForeign || isOutdated || isKnown
            ? this
            : this with { Permit = permit, DeniedAsOf = null };
    }

    /// <summary>Records that the node was denied at a position.</summary>
    public FreezeState Deny(LogPosition asOf) =>
        Permit is not null && asOf.IsAfter(DeniedAsOf ?? Permit.AsOf) ? this with { DeniedAsOf = asOf } : this;

    /// <summary>Applies the denials that an area holds.</summary>
    public FreezeState Read(HeartbeatImage area) => area.Records.Values
        .Where(record => Permit is not null && record.Denied.Contains(Permit.Session.Node))
        .Aggregate(this, (state, record) => state.Deny(record.AsOf));

    private static TimeSpan? Oldest(List<TimeSpan?> reads) => reads.Contains(null) ? null : reads.Min();
}
