using System.Collections.Immutable;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.State.Resources;

/// <summary>
/// The hosts that have died under a guest in a row, each soon after the guest's recovery from the one before. A guest
/// that trips a bug of the kernel would otherwise take down every host, without end.
/// </summary>
/// <param name="Hosts">The hosts, oldest first.</param>
internal sealed record Suspicion(ImmutableList<NodeName> Hosts)
{
    /// <summary>A guest is held back once this many hosts have died under it.</summary>
    public const int Limit = 3;

    /// <summary>A host that outlives a recovery by this long clears the guest.</summary>
    public static readonly TimeSpan Window = TimeSpan.FromMinutes(5);

    /// <summary>When it ran again after the last of them, on the CRM's wall clock; null until then.</summary>
    public DateTimeOffset? RecoveredAt { get; init; }

    /// <summary>Whether its host has gone silent. That counts once the host is proven dead.</summary>
    public bool AwaitsProof { get; init; }

    /// <summary>How often it was held back, and then tried again.</summary>
    public int Pauses { get; init; }

    public bool IsHeldBack => Hosts.Count >= Limit + Pauses;

    /// <summary>Whether a host has died soon after its recovery. One failure alone says nothing.</summary>
    public bool IsSuspect(DateTimeOffset now) => Hosts.Count > 1 && (RecoveredAt is null || IsRecent(now));

    /// <summary>A boot has gone. <paramref name="failedAt"/> is null if no guest can have caused that.</summary>
    public static ClusterState AfterLoss(ClusterState state, Boot boot, DateTimeOffset? failedAt)
    {
        foreach (var (_, guest) in state.Resources)
        {
            if (guest.Owner?.Boot != boot || (failedAt is null && guest.Suspicion is null))
                continue;
            state = state.With(guest with { Suspicion = failedAt is { } now ? Continued(guest, now) : null });
        }

        return state;
    }

    /// <summary>The guest's copy on that boot is proven dead.</summary>
    public static ResourceRecord AfterProof(ClusterState state, ResourceRecord guest, Boot boot)
    {
        if (guest.Suspicion is not { AwaitsProof: true, Hosts: var hosts } || guest.Owner?.Boot != boot)
            return guest;
        var hasSurvived = state.Nodes[boot.Node].Proof is { Kind: ProofKind.CleanLeave or ProofKind.EmptyBoot } proof
            && proof.Boot == boot;

        // A host that fails again and again is the likelier cause, and has its own quarantine.
        var pauses = guest.Suspicion.Pauses;
        var counts = hosts is not [.., var last] || last != boot.Node || pauses > 0;
        var next = new Suspicion(counts ? hosts.Add(boot.Node) : hosts) { Pauses = pauses };
        return guest with { Suspicion = hasSurvived ? null : next };
    }

    public Suspicion AfterStart(DateTimeOffset? at) => this with { RecoveredAt = RecoveredAt ?? at };

    private static Suspicion Continued(ResourceRecord guest, DateTimeOffset now)
    {
        // A host may die before it can confirm the start.
        var isInRow = guest.Suspicion is { } known
            && (known.RecoveredAt is null ? guest.Actual == ActualState.Starting : known.IsRecent(now));
        return (isInRow ? guest.Suspicion! : new([])) with { AwaitsProof = true };
    }

    private bool IsRecent(DateTimeOffset now) => RecoveredAt is { } at && (now - at).Duration() < Window;
}
