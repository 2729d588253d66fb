using AkkaHa.Core.Decisions;
using AkkaHa.Core.Decisions.Failures;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Core.Tests.Decisions.Placement;

namespace AkkaHa.Core.Tests.Decisions.Failures;

public sealed class DegradedLinksTests
{
    private static readonly TimeSpan Now = TimeSpan.FromHours(1);
    private static readonly TimeSpan Tolerance = TimeSpan.FromSeconds(35);
    private static readonly NodeName Silent = Cluster.Node(3);
    private readonly Cluster _cluster = new(nodes: 3);

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Silence_counts_from_the_last_answer_over_a_degraded_link(bool isMember)
    {
        bool IsLostAfter(TimeSpan silence) => IsLost(DegradedLinks.Observe(Seen(isMember), [Silent], Now - silence));

        Assert.False(IsLostAfter(TimeSpan.Zero));
        Assert.False(IsLostAfter(Tolerance - TimeSpan.FromMilliseconds(1)));
        Assert.True(IsLostAfter(Tolerance));
    }

    [Fact]
    public void Degraded_links_to_the_others_do_not_delay_the_loss_of_a_dead_node() =>
        Assert.True(IsLost(DegradedLinks.Observe(Seen(isMember: false), [Cluster.Node(2)], Now)));

    [Fact]
    public void A_node_whose_power_reads_off_is_lost_at_once()
    {
        var seen = DegradedLinks.Observe(Seen(isMember: false), [Silent], Now);
        var downedAsOff = new Absence(Now, Downed: true) { IsWithoutPower = true };

        Assert.True(IsLost(seen with { WithoutPower = [Silent] }));
        Assert.True(IsLost(seen with { Absences = seen.Absences.SetItem(Silent, downedAsOff) }));
    }

    [Fact]
    public void A_node_that_cannot_keep_its_guests_is_spared_only_if_the_other_links_are_no_better()
    {
        var seen = Seen(isMember: false);

        Assert.True(IsLost(DegradedLinks.Observe(seen, [Silent], Now), keepsGuests: false));
        Assert.False(IsLost(DegradedLinks.Observe(seen, [Cluster.Node(2), Silent], Now), keepsGuests: false));
    }

    // The CRM is on the first node, and has heard nothing from the third for an hour.
    private Observations Seen(bool isMember)
    {
        var seen = _cluster.Seen() with { Now = Now, LeadingSince = TimeSpan.Zero, Epoch = new(1, Cluster.Node(1), 1) };
        seen = seen with { HeardAt = seen.HeardAt.Clear().Add(Silent, TimeSpan.Zero) };
        return isMember ? seen : seen with
        {
            Members = seen.Members.Remove(Silent),
            Absences = seen.Absences.SetItem(Silent, new Absence(TimeSpan.Zero, Downed: true)),
        };
    }

    private bool IsLost(Observations seen, bool keepsGuests = true)
    {
        var terms = new FreezeTerms(1, NeedsStorage: !keepsGuests, TimeSpan.FromSeconds(13), []);
        var state = _cluster.State.With(_cluster.State.Nodes[Silent] with { Freeze = terms });
        var settings = ManagerSettings.Default with { SilentGrace = Tolerance };
        return LostNodes.Decide(state, seen, settings).OfType<LoseNode>().Any();
    }
}
