using AkkaHa.Core.Decisions;
using AkkaHa.Core.Decisions.Failures;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Core.Tests.Decisions.Placement;

namespace AkkaHa.Core.Tests.Decisions.Failures;

public sealed class AwaitedPowerTests
{
    private static readonly TimeSpan _now = TimeSpan.FromHours(1);
    private readonly Cluster _cluster = new(nodes: 3);
    private AwaitedPower _awaited = new();

    [Fact]
    public void The_power_of_members_is_not_read() => Assert.Empty(Look(_now));

    [Fact]
    public void The_power_of_an_awaited_node_is_read_again_after_a_delay()
    {
        _gone = Cluster.Node(3);
        Assert.Equal([_gone.Value], Look(_now));
        Assert.Empty(Look(_now + AwaitedPower.Pause / 2));
        Assert.Equal([_gone.Value], Look(_now + AwaitedPower.Pause));
    }

    [Fact]
    public void A_responding_node_has_power_and_readings_do_not_overlap()
    {
        _gone = Cluster.Node(3);
        Assert.Empty(Look(_now, answers: true));
        Assert.Empty(Look(_now, isBeingRead: true));
        Assert.Equal([_gone.Value], Look(_now));
    }

    [Fact]
    public void Off_readings_prove_a_possibly_running_host_off_and_mark_any_other_node_as_lost()
    {
        _cluster.Leave(2);

        var left = Found(2);
        var silent = Found(3);

        Assert.Equal((ProofKind.Device, "bmc + pdu", "pve2"), (left.Proofs[0].Kind, left.Proofs[0].By, left.Proofs[0].Boot.Node.Value));
        Assert.Empty(left.WithoutPower);
        Assert.Empty(silent.Proofs);
        Assert.Equal([Cluster.Node(3)], silent.WithoutPower);

        Observations Found(int node) => AwaitedPower.Found(
            _cluster.Seen() with { Members = [Cluster.Node(1)] }, _cluster.State, Cluster.Node(node), ["bmc", "pdu"], askedAt: _now, answers: false);
    }

    private NodeName? _gone;

    private IReadOnlyList<NodeName> Look(TimeSpan now, bool answers = false, bool isBeingRead = false)
    {
        var seen = _cluster.Seen();
        if (_gone is { } gone)
            seen = seen with { Members = seen.Members.Remove(gone) };
        (_awaited, var due) = _awaited.Poll(_cluster.State, seen, _ => answers, _ => isBeingRead, now);
        return due;
    }
}
