using System.Collections.Immutable;
using AkkaHa.Core.Leases;
using AkkaHa.Core.Log;
using AkkaHa.Core.Membership;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Tests.Leases;

public class LeaseRosterTests
{
    private static readonly NodeName _pve1 = new("pve1");
    private static readonly Guid _replica = Guid.NewGuid();
    private static readonly Epoch _epoch = new(1, _pve1, 1);
    private static readonly LeaseTerms _terms = new(TimeSpan.FromSeconds(10), TimeSpan.FromSeconds(5), IsArmed: true);
    private static readonly LeaseTerms _restart = _terms with { NodeTtl = TimeSpan.FromSeconds(60), RestartsAt = TimeSpan.FromSeconds(7) };

    [Theory]
    [InlineData(1, 10, null)]
    [InlineData(2, 60, 7)]
    public void A_restart_lease_is_granted_once_its_terms_cannot_be_truncated(long commitIndex, int seconds, int? restart) =>
        Assert.Equal((TimeSpan.FromSeconds(seconds), restart), Granted(commitIndex, _terms, _restart));

    [Fact]
    public void A_shorter_lease_applies_as_soon_as_its_terms_are_appended() =>
        Assert.Equal((_terms.NodeTtl, null), Granted(commitIndex: 1, _restart, _terms));

    [Fact]
    public void A_boot_that_no_committed_entry_admits_gets_no_lease_for_a_restart() =>
        Assert.Null(Granted(commitIndex: 0, _restart).Restart);

    private static (TimeSpan Ttl, int? Restart) Granted(long commitIndex, params LeaseTerms[] admissions)
    {
        var voters = ImmutableSortedDictionary<NodeName, Voter>.Empty.Add(_pve1, new Voter(_pve1, _replica, 1));
        ImmutableArray<LogEntry> entries =
            [new LogEntry(0, _epoch, new Genesis(Guid.NewGuid(), voters)), .. admissions.Select((terms, i) => new LogEntry(i + 1, _epoch, new AdmitBoot(Report(terms, i))))];
        var replica = Replica.Recover(_pve1, LogSettings.Default,
            [new ReplicaCreated(_replica), new EntriesAppended(_epoch, entries, commitIndex, ImmutableSortedDictionary<NodeName, Acknowledgement>.Empty)]).Start(_replica).Next;
        var roll = LeaseRoster.Of(replica, TailState.Empty.Follow(replica.Log, replica.CommitIndex))!;
        var boot = roll.Nodes[_pve1].Boot;
        var answer = new GrantLedger(_pve1, TimeSpan.Zero).Follow(roll, TimeSpan.Zero).Ask(new LeaseRequest(boot, 1), TimeSpan.Zero).Answer;
        return (answer.NodeTtl, (int?)answer.RestartsAt?.TotalSeconds);
    }

    private static NodeReport Report(LeaseTerms terms, int session) =>
        new(new Session(new Boot(_pve1, new BootId("b1")), session), "id", 1, 1000, ImmutableSortedDictionary<ResourceId, GuestReport>.Empty) { Terms = terms };
}
