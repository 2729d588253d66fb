using AkkaHa.Core.Decisions;
using AkkaHa.Core.Decisions.Audit;
using AkkaHa.Core.Decisions.Crm;
using AkkaHa.Core.Log;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Core.Tests.Decisions.Placement;

namespace AkkaHa.Core.Tests.Decisions.Audit;

/// <summary>
/// Copies beside the one that HA ordered, across daemon restarts. A new daemon knows no earlier tokens.
/// </summary>
public class SecondCopyTests
{
    private readonly Cluster _cluster = new(3);

    [Fact]
    public void A_second_copy_on_the_node_of_the_guest_is_recorded_as_a_split_brain_once()
    {
        var seen = _cluster.Add(1, on: 1).Run().Seen();
        seen = seen with { Reports = seen.Reports.SetItem(Cluster.Node(1), seen.Reports[Cluster.Node(1)] with { SecondCopies = [new SecondCopy(Cluster.Vm(1), 4711)] }) };

        var incident = Assert.IsType<RecordIncident>(Assert.Single(Manager.Decide(_cluster.State, seen, ManagerSettings.Default)));
        _cluster.Give(incident);

        Assert.StartsWith("split-brain: vm:1 ran twice on pve1", incident.Text, StringComparison.Ordinal);
        Assert.Empty(Manager.Decide(_cluster.State, seen, ManagerSettings.Default));
    }

    [Fact]
    public void A_second_copy_is_stopped_even_if_the_daemon_of_the_first_has_restarted()
    {
        _cluster.Add(1, on: 1).Run();
        _cluster.RunByHand(1, node: 2);
        _cluster.Give(new DeclareSplit(Cluster.Vm(1), [Session(1), Session(2)]));
        _cluster.RestartDaemon(1);
        _cluster.Give(new OpenSession(_cluster.Seen().Reports[Cluster.Node(1)]));

        Assert.Contains(Orders.Outstanding(_cluster.State, _cluster.Seen()), order => order is Order.Stop && order.Session == Session(2));
        _cluster.Run();
        Assert.Equal(GuestState.Stopped, _cluster.Seen().Reports[Cluster.Node(2)].Of(Cluster.Vm(1))!.State);
        Assert.Equal([Session(1).Boot], _cluster[1].MayRun);
    }

    [Fact]
    public void A_copy_found_at_daemon_start_that_has_since_exited_binds_the_resource_to_no_node()
    {
        _cluster.Add(1, on: 1).Run();
        _cluster.RestartDaemon(1);
        _cluster.Run();
        _cluster.RunByHand(1, node: 2);
        _cluster.RestartDaemon(2);
        _cluster.Give(new OpenSession(_cluster.Seen().Reports[Cluster.Node(2)]));
        Assert.Equal(2, _cluster[1].MayRun.Count);

        _cluster.Die(1, node: 2);
        _cluster.Run();

        Assert.Equal([Session(1).Boot], _cluster[1].MayRun);
        Assert.Equal("pve1", _cluster.Where(1));
    }

    [Fact]
    public void The_disk_check_after_a_split_brain_is_due_only_when_the_second_copy_has_exited()
    {
        _cluster.Add(1, on: 1).Run();
        _cluster.RunByHand(1, node: 2);
        var split = new DeclareSplit(Cluster.Vm(1), [Session(1), Session(2)]);
        _cluster.Give(split);
        var (open, early) = new OpenSplits([]).After(_cluster.State, split);
        Assert.Empty(early);
        Assert.Equal(open.Ids, OpenSplits.Of(_cluster.State).Ids);

        _cluster.Run();
        var (rest, due) = open.After(_cluster.State, new NoOp());
        Assert.Equal(Cluster.Vm(1), Assert.Single(due).Id);
        Assert.Empty(rest.Ids);
    }

    private Session Session(int node) => _cluster.State.Nodes[Cluster.Node(node)].Session!.Value;
}
