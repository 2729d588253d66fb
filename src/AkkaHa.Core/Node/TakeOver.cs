using System.Collections.Immutable;
using AkkaHa.Core.Model;
using TakeOverStep = AkkaHa.Core.Node.Step<AkkaHa.Core.Node.TakeOver, AkkaHa.Core.Node.TakeOverEffect>;

namespace AkkaHa.Core.Node;

/// <summary>What the taking over of a guest wants done.</summary>
public abstract record TakeOverEffect
{
    /// <summary>Ask the guest's hypervisor for a step.</summary>
    public sealed record Ask(HandOverStep Step) : TakeOverEffect;

    /// <summary>Have the guest added to the log.</summary>
    public sealed record Add : TakeOverEffect;

    /// <summary>Tell the operator that it is not taken over.</summary>
    public sealed record Refuse(string Why) : TakeOverEffect;

    /// <summary>Wait for an answer that comes late after all.</summary>
    public sealed record Wait : TakeOverEffect;

    /// <summary>Nothing follows any more.</summary>
    public sealed record End : TakeOverEffect;
}

/// <summary>
/// Gives HA a guest that runs already. At no moment may two start it: its hypervisor promises first not to start it by itself, then the log gets it.
/// It runs on all the while.
/// </summary>
/// <param name="Home">The node where it runs.</param>
public sealed record TakeOver(NodeName Home)
{
    /// <summary>How long a late answer of the hypervisor is waited for.</summary>
    public static readonly TimeSpan LatestReply = TimeSpan.FromMinutes(1);

    /// <summary>Why a guest cannot be taken over; null if it can.</summary>
    /// <param name="home">The node where it runs; null where none is named, or the guest is not to be added.</param>
    /// <param name="configured">All nodes.</param>
    public static string? Refusal(NodeName? home, IEnumerable<NodeName> configured) =>
        home is { } node && configured.Contains(node)
            ? null
            : "a guest can be taken over only when it is added, and only from a configured node";

    private bool IsGivenUp { get; init; }

    private bool WasAutomatic { get; init; }

    /// <summary>The hypervisor has let go of the guest, or says why it does not.</summary>
    public TakeOverStep Held(HandOverOutcome outcome) =>
        // It has let go of the guest after all, and nobody else would start it after a reboot.
        IsGivenUp ? outcome.WasAutomatic ? Do(new TakeOverEffect.Ask(HandOverStep.GiveBack), new TakeOverEffect.End()) : Do(new TakeOverEffect.End())
        : outcome.Problem is { } problem
            ? Do(
                new TakeOverEffect.Refuse($"the hypervisor on {Home} did not release it: {problem}"),
                new TakeOverEffect.End())
        : (this with { WasAutomatic = outcome.WasAutomatic }).Do(new TakeOverEffect.Add());

    /// <summary>The same, but gives a guest back whose failover would lose data without consent.</summary>
    internal TakeOverStep Held(HandOverOutcome outcome, ResourceDefinition requested) =>
        !IsGivenUp && outcome.Guest?.Driver is { AcceptsDataLoss: true }
        && requested.Driver is not { AcceptsDataLoss: true }
            ? Do(
                new TakeOverEffect.Refuse("its disks are replicated, so a failover loses the writes since the last "
                    + "replication. To accept that, set replicated"),
                new TakeOverEffect.Ask(HandOverStep.GiveBack),
                new TakeOverEffect.End())
            : Held(outcome);

    /// <summary>The hypervisor does not answer in time. A late answer is still waited for, and undone.</summary>
    public TakeOverStep Late() =>
        IsGivenUp ? Do(new TakeOverEffect.End()) : (this with { IsGivenUp = true }).Do(new TakeOverEffect.Refuse($"{Home} did not answer in time. Nothing was changed"), new TakeOverEffect.Wait());

    /// <summary>The log has the guest.</summary>
    public TakeOverStep Added() => Do(new TakeOverEffect.Ask(HandOverStep.Take), new TakeOverEffect.End());

    /// <summary>The guest was not added. What may be committed after all must not be started by its hypervisor.</summary>
    public TakeOverStep Refused(bool mayBeCommitted) =>
        WasAutomatic && !mayBeCommitted ? Do(new TakeOverEffect.Ask(HandOverStep.GiveBack), new TakeOverEffect.End()) : Do(new TakeOverEffect.End());

    private TakeOverStep Do(params ImmutableList<TakeOverEffect> effects) => new(this, effects);
}
