using AkkaHa.Core.Decisions;
using AkkaHa.Core.Decisions.Crm;
using AkkaHa.Core.Decisions.Placement;
using AkkaHa.Core.Model;
using AkkaHa.Core.Tests.Decisions.Placement;

namespace AkkaHa.Core.Tests.Decisions;

public sealed class UnaskedHostsTests
{
    [Fact]
    public void A_guest_that_ended_waits_for_a_host_without_daemon_as_long_as_that_answers()
    {
        var cluster = new Cluster(3).Add(1, on: 1).Run();
        cluster.Kill(3);
        cluster.Run().Die(1, node: 1);
        var state = cluster.State;
        state = state.With(cluster[1] with { Owner = null, MayRun = [], Actual = ActualState.Recovery });
        var unasked = cluster.Seen() with { UnaskedHosts = new UnaskedHosts { Probed = [Cluster.Node(3)] } };
        Observations Probed(bool answers) => unasked.WithProbed(Cluster.Node(3), state.AppliedIndex, answers, unasked.Now);

        Assert.Empty(Plan.Starts(state, unasked, cluster.Settings));
        Assert.Equal([Cluster.Node(3)], unasked.UnaskedHosts.Due(state, Plan.Sought(state, unasked, cluster.Settings), unasked));
        Assert.Empty(Plan.Starts(state, Probed(answers: true), cluster.Settings));
        Assert.StartsWith("may have been moved to pve3", WaitingGuests.HeldUpBy(state, state.Resources[Cluster.Vm(1)], Probed(answers: true)), StringComparison.Ordinal);
        Assert.Single(Plan.Starts(state, Probed(answers: false), cluster.Settings));
    }

    [Fact]
    public void A_guest_that_ended_waits_for_a_host_that_has_never_joined_as_long_as_that_answers()
    {
        var cluster = new Cluster(2).Add(1, on: 1).Run();
        cluster.Die(1, node: 1);
        var state = cluster.State.With(cluster[1] with { Owner = null, MayRun = [], Actual = ActualState.Recovery });
        var unasked = cluster.Seen() with { UnaskedHosts = new UnaskedHosts { Probed = [Cluster.Node(3)] } };
        Observations Probed(bool answers) => unasked.WithProbed(Cluster.Node(3), state.AppliedIndex, answers, unasked.Now);

        Assert.Empty(Plan.Starts(state, unasked, cluster.Settings));
        Assert.Empty(Plan.Starts(state, Probed(answers: true), cluster.Settings));
        Assert.Single(Plan.Starts(state, Probed(answers: false), cluster.Settings));
    }
}
