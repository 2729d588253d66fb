using System.Collections.Immutable;
using AkkaHa.Core.Membership;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Leases;

/// <summary>A boot with a committed denial, which elapsed time can prove dead by its admission's terms.</summary>
internal sealed record BoundCase(Boot Boot, long DenialIndex, LeaseTerms Terms)
{
    /// <summary>Whether the boot checks heartbeat areas for its denial.</summary>
    public bool HasAreas { get; init; }
}

/// <summary>
/// Collects the proof by self-fence bound: a majority of the newest configuration attests that it holds the committed
/// denial, and that the bound has passed on its own clocks. Majorities overlap, so one of these voters took part in the
/// boot's last lease.
/// </summary>
/// <remarks>
/// Time is a proof because voters grant a denied boot no lease (<see cref="GrantLedger"/>). When its lease expires
/// (<see cref="LeaseHolder"/>), <c>LeaseGuard</c> kills its guests, or else <c>WatchdogFeeder</c> lets the watchdog
/// reset the host. <see cref="LeaseSettings.Bound"/> adds up these times. If shared storage can extend the lease
/// (<see cref="FreezeState"/>), the proof also waits for that extension to end.
/// </remarks>
/// <param name="Case">The boot.</param>
/// <param name="Configuration">The newest configuration in the CRM's log.</param>
/// <param name="Epoch">The CRM's epoch. Answers to an earlier epoch do not count.</param>
internal sealed record BoundProof(BoundCase Case, Configuration Configuration, Epoch Epoch)
{
    private ImmutableSortedDictionary<NodeName, BoundAnswer> Answers { get; init; } =
        ImmutableSortedDictionary<NodeName, BoundAnswer>.Empty;

    public BoundQuestion Question =>
        new(Case.Boot, Case.DenialIndex, Configuration.Version, Epoch) { CountsStorage = Case.HasAreas };

    public bool IsProven => HasEnded || (HasLeaseExpired && StorageRemaining == TimeSpan.Zero);

    private bool HasLeaseExpired =>
        Configuration.IsMajority(Answers.Values.Where(a => a.Remaining == TimeSpan.Zero).Select(a => a.From.Node));

    // One voter and one area are enough, because an extension needs all areas.
    private TimeSpan? StorageRemaining => Case.HasAreas ? Answers.Values.Min(a => a.StorageRemaining) : TimeSpan.Zero;

    private bool HasEnded => Answers.Values.Any(a => a.HasEnded);

    public BoundProof WithAnswer(BoundAnswer answer) =>
        answer.Question == Question && answer.From.VotesIn(Configuration)
            ? this with { Answers = Answers.SetItem(answer.From.Node, answer) }
            : this;

    public Proof Proof =>
        new(Case.Boot, ProofKind.Bound, HasEnded ? "its storage heartbeat" : "the self-fence bound", Case.DenialIndex);

    public string Describe()
    {
        // Without a watchdog there is no deadline to report.
        if (!Case.Terms.IsArmed)
            return "";
        if (StorageRemaining is not { } storage)
        {
            return "its self-fence bound starts when a voter has written the denial to a shared storage. "
                + $"If none is reachable and the node is off: akkaha fence confirm {Case.Boot.Node} --i-know-it-is-off";
        }

        var remaining = Answers.Values.Where(a => a.Remaining is not null).Select(a => a.Remaining!.Value).Order().ToList();
        if (remaining.Count >= Configuration.Majority)
        {
            var seconds = Math.Max(remaining[Configuration.Majority - 1].TotalSeconds, storage.TotalSeconds);
            return FormattableString.Invariant(
                $"its watchdog must have fired in {seconds:0} s at the latest (self-fence bound)");
        }

        var reasons = Answers.Values.Select(a => a.Reason).OfType<string>().ToList();
        return FormattableString.Invariant(
            $"{remaining.Count} of {Configuration.Majority} voters are timing its self-fence bound")
            + (reasons.Count > 0 ? $": {string.Join("; ", reasons)}" : "");
    }
}
