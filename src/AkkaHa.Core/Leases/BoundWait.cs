using System.Collections.Immutable;
using AkkaHa.Core.Membership;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Leases;

/// <summary>An action of <see cref="BoundWait"/>.</summary>
internal abstract record BoundStep
{
    private BoundStep()
    {
    }

    /// <summary>Ask all voters of the configuration.</summary>
    public sealed record Ask(Configuration Configuration, BoundQuestion Question) : BoundStep;

    /// <summary>Report a node's progress to operators. The text is empty once the wait is over.</summary>
    public sealed record Report(NodeName Node, string Text) : BoundStep;

    public sealed record Prove(Proof Proof) : BoundStep;
}

/// <summary>
/// Waits for the self-fence bound of denied boots (<see cref="BoundProof"/>), from the denial on and in parallel to the
/// fence devices. Its state may be lost safely, since the voters keep the time.
/// </summary>
internal sealed record BoundWait
{
    private static readonly TimeSpan _askInterval = TimeSpan.FromMilliseconds(250);

    private ImmutableSortedDictionary<Boot, BoundProof> Open { get; init; } = ImmutableSortedDictionary<Boot, BoundProof>.Empty;

    private TimeSpan AskedAt { get; init; }

    /// <summary>
    /// Updates the boots to wait for. The CRM calls this repeatedly, with a null configuration once it no longer leads.
    /// </summary>
    public (BoundWait Next, ImmutableList<BoundStep> Steps) Update(
        ImmutableList<BoundCase> cases, Configuration? configuration, Epoch epoch, TimeSpan now)
    {
        ImmutableList<BoundStep> steps =
            [.. Open.Keys.Where(boot => !cases.Exists(c => c.Boot == boot)).Select(boot => new BoundStep.Report(boot.Node, ""))];
        bool IsOutdated(BoundProof proof) =>
            proof.Configuration != configuration || proof.Epoch != epoch || !cases.Contains(proof.Case);
        var open = Open.RemoveRange(Open.Where(o => IsOutdated(o.Value)).Select(o => o.Key));
        if (configuration is null)
            return (this with { Open = open }, steps);
        var added = cases.Where(c => !open.ContainsKey(c.Boot))
            .Select(c => KeyValuePair.Create(c.Boot, new BoundProof(c, configuration, epoch))).ToList();
        open = open.AddRange(added);
        if (open.Values.All(bound => bound.IsProven) || (added.Count == 0 && now - AskedAt < _askInterval))
            return (this with { Open = open }, steps);
        // Completed proofs are repeated too, in case the CRM has missed one.
        var repeated = open.Values
            .SelectMany(bound => StepsOf(bound).Append(new BoundStep.Ask(configuration, bound.Question)));
        return (this with { Open = open, AskedAt = now }, steps.AddRange(repeated));
    }

    public (BoundWait Next, ImmutableList<BoundStep> Steps) OnAnswer(BoundAnswer answer)
    {
        if (!Open.TryGetValue(answer.Question.Boot, out var before))
            return (this, []);
        var bound = before.WithAnswer(answer);
        var isNewlyProven = bound.IsProven && !before.IsProven;
        return (this with { Open = Open.SetItem(answer.Question.Boot, bound) }, isNewlyProven ? [.. StepsOf(bound)] : []);
    }

    private static IEnumerable<BoundStep> StepsOf(BoundProof bound)
    {
        yield return new BoundStep.Report(bound.Case.Boot.Node, bound.Describe());
        if (bound.IsProven)
            yield return new BoundStep.Prove(bound.Proof);
    }
}
