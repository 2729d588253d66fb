using System.Collections.Immutable;
using AkkaHa.Core.Model;
using TakeOverStep = AkkaHa.Core.Node.Step<AkkaHa.Core.Node.TakeOver, AkkaHa.Core.Node.TakeOverEffect>;

namespace AkkaHa.Core.Node;

/// <summary>An action that the adoption of a guest requests.</summary>
internal abstract record TakeOverEffect
{
    /// <summary>Ask the guest's hypervisor to perform a step.</summary>
    public sealed record Ask(HandOverStep Step) : TakeOverEffect;

    /// <summary>Add the guest to the log.</summary>
    public sealed record Add : TakeOverEffect;

    /// <summary>Report to the operator that the guest is not adopted.</summary>
    public sealed record Refuse(string Why) : TakeOverEffect;

    /// <summary>Keep waiting for a late reply.</summary>
    public sealed record Wait : TakeOverEffect;

    /// <summary>The adoption is over.</summary>
    public sealed record End : TakeOverEffect;
}

/// <summary>
/// Adopts a running guest into HA without interrupting it. The hypervisor and HA must never both be able to start it,
/// so the hypervisor's autostart is disabled before the guest is added to the log.
/// </summary>
/// <param name="Home">The node where it runs.</param>
internal sealed record TakeOver(NodeName Home)
{
    /// <summary>How long to wait for a late reply from the hypervisor.</summary>
    public static readonly TimeSpan LatestReply = TimeSpan.FromMinutes(1);

    /// <summary>Why a guest cannot be adopted; null if it can.</summary>
    /// <param name="home">The node where it runs; null if none is named, or the guest is not being added.</param>
    /// <param name="configured">All nodes.</param>
    public static string? Refusal(NodeName? home, IEnumerable<NodeName> configured) =>
        home is { } node && configured.Contains(node)
            ? null
            : "a guest can be taken over only when it is added, and only from a configured node";

    private bool IsAborted { get; init; }

    private bool WasAutomatic { get; init; }

    /// <summary>The hypervisor has released the guest, or reports why it has not.</summary>
    public TakeOverStep Held(HandOverOutcome outcome) =>
        // A late release is undone, or nothing would start the guest after a reboot.
        IsAborted
            ? outcome.WasAutomatic
                ? Do(new TakeOverEffect.Ask(HandOverStep.GiveBack), new TakeOverEffect.End())
                : Do(new TakeOverEffect.End())
        : outcome.Problem is { } problem
            ? Do(
                new TakeOverEffect.Refuse($"the hypervisor on {Home} did not release it: {problem}"),
                new TakeOverEffect.End())
        : (this with { WasAutomatic = outcome.WasAutomatic }).Do(new TakeOverEffect.Add());

    /// <summary>The same, but gives the guest back if a failover would lose data without consent.</summary>
    internal TakeOverStep Held(HandOverOutcome outcome, ResourceDefinition requested) =>
        !IsAborted && outcome.Guest?.Driver is { AcceptsDataLoss: true }
        && requested.Driver is not { AcceptsDataLoss: true }
            ? Do(
                new TakeOverEffect.Refuse("its disks are replicated, so a failover loses the writes since the last "
                    + "replication. To accept that, set replicated"),
                new TakeOverEffect.Ask(HandOverStep.GiveBack),
                new TakeOverEffect.End())
            : Held(outcome);

    /// <summary>The hypervisor has timed out. A late reply is still awaited, so that it can be undone.</summary>
    public TakeOverStep Late() =>
        IsAborted
            ? Do(new TakeOverEffect.End())
            : (this with { IsAborted = true }).Do(
                new TakeOverEffect.Refuse($"{Home} did not answer in time. Nothing was changed"),
                new TakeOverEffect.Wait());

    /// <summary>The guest was added to the log.</summary>
    public TakeOverStep Added() => Do(new TakeOverEffect.Ask(HandOverStep.Take), new TakeOverEffect.End());

    /// <summary>The guest was not added. Autostart is restored only if the entry can no longer be committed.</summary>
    public TakeOverStep Refused(bool mayBeCommitted) =>
        WasAutomatic && !mayBeCommitted
            ? Do(new TakeOverEffect.Ask(HandOverStep.GiveBack), new TakeOverEffect.End())
            : Do(new TakeOverEffect.End());

    private TakeOverStep Do(params ImmutableList<TakeOverEffect> effects) => new(this, effects);
}
