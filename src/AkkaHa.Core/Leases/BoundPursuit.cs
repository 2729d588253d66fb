using System.Collections.Immutable;
using AkkaHa.Core.Membership;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Leases;

/// <summary>What is done next for boots whose self-fence bound is waited for.</summary>
internal abstract record BoundStep
{
    private BoundStep()
    {
    }

    /// <summary>Ask all voters of the configuration.</summary>
    public sealed record Ask(Configuration Configuration, BoundQuestion Question) : BoundStep;

    /// <summary>Tell people how it stands with a node; empty where nothing is waited for any more.</summary>
    public sealed record Tell(NodeName Node, string Text) : BoundStep;

    /// <summary>The boot is dead.</summary>
    public sealed record Prove(Proof Proof) : BoundStep;
}

/// <summary>
/// Waits for the self-fence bound of denied boots (<see cref="BoundProof"/>), beside all devices and from the denial on. What it knows can be lost: the clocks that count are
/// the voters'.
/// </summary>
internal sealed record BoundPursuit
{
    private static readonly TimeSpan _askInterval = TimeSpan.FromMilliseconds(250);

    private ImmutableSortedDictionary<Boot, BoundProof> Open { get; init; } = ImmutableSortedDictionary<Boot, BoundProof>.Empty;

    private TimeSpan AskedAt { get; init; }

    /// <summary>The CRM tells what it waits for, as it does again and again.</summary>
    /// <param name="cases">The denied boots.</param>
    /// <param name="configuration">The newest configuration in the CRM's log; null where it leads no more.</param>
    /// <param name="epoch">The CRM's epoch.</param>
    /// <param name="now">The monotonic time.</param>
    public (BoundPursuit Next, ImmutableList<BoundStep> Steps) Pursue(ImmutableList<BoundCase> cases, Configuration? configuration, Epoch epoch, TimeSpan now)
    {
        ImmutableList<BoundStep> steps = [.. Open.Keys.Where(boot => !cases.Exists(c => c.Boot == boot)).Select(boot => new BoundStep.Tell(boot.Node, ""))];
        // What was collected under another configuration or epoch counts no more.
        var open = Open.RemoveRange(Open.Where(o => o.Value.Configuration != configuration || o.Value.Epoch != epoch || !cases.Contains(o.Value.Case)).Select(o => o.Key));
        if (configuration is null)
            return (this with { Open = open }, steps);
        var added = cases.Where(c => !open.ContainsKey(c.Boot)).Select(c => KeyValuePair.Create(c.Boot, new BoundProof(c, configuration, epoch))).ToList();
        open = open.AddRange(added);
        if (open.Values.All(bound => bound.IsProven) || (added.Count == 0 && now - AskedAt < _askInterval))
            return (this with { Open = open }, steps);
        // A proof that the CRM has lost on its way is no less true.
        return (this with { Open = open, AskedAt = now }, steps.AddRange(open.Values.SelectMany(bound => StepsOf(bound).Append(new BoundStep.Ask(configuration, bound.Question)))));
    }

    /// <summary>A voter answered.</summary>
    public (BoundPursuit Next, ImmutableList<BoundStep> Steps) Hear(BoundAnswer answer)
    {
        if (!Open.TryGetValue(answer.Question.Boot, out var before))
            return (this, []);
        var bound = before.Hear(answer);
        return (this with { Open = Open.SetItem(answer.Question.Boot, bound) }, bound.IsProven && !before.IsProven ? [.. StepsOf(bound)] : []);
    }

    private static IEnumerable<BoundStep> StepsOf(BoundProof bound)
    {
        yield return new BoundStep.Tell(bound.Case.Boot.Node, bound.Describe());
        if (bound.IsProven)
            yield return new BoundStep.Prove(bound.Proof);
    }
}
