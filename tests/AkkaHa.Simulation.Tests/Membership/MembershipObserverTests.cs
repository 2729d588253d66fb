using Akka.Actor;
using AkkaHa.Cluster;
using AkkaHa.Cluster.Events;
using AkkaHa.Cluster.Membership;
using AkkaHa.Protocol.Operator;
using AkkaHa.Simulation.Tests.Workers;

namespace AkkaHa.Simulation.Tests.Membership;

public sealed class MembershipObserverTests
{
    [SimulatedFact]
    public void Subscriptions_and_departed_nodes_survive_an_observer_failure()
    {
        var views = new List<MembershipView>();
        IActorRef? observer = null;
        using var nodes = new SimulatedNodes(3)
        {
            AlsoStart = (system, node, events, _) =>
            {
                if (node.Self != SimulatedNodes.Name(1))
                    return;
                observer = system.ActorOf(Props.Create(() => new Restarting(new NodeProps(node).Membership(events))));
                system.ActorOf(Props.Create(() => new Subscriber(observer, views.Add)));
            },
        };
        nodes.StartAll();
        nodes.Await(() => nodes.AreCluster(1, 2, 3) && views.LastOrDefault()?.Members.Count == 3, "the observer has seen all");
        nodes.PowerOff(3);
        nodes.Await(() => views[^1].Absences.GetValueOrDefault(SimulatedNodes.Name(3)) is { Downed: true }, "it has seen that n3 was downed");

        observer!.Tell(new Fail());
        nodes.Pass(2);
        var before = views.Count;
        nodes.Start(SimulatedNodes.Name(3));

        nodes.Await(() => nodes.AreCluster(1, 2, 3) && views.Count > before && views[^1].Members.Count == 3, "the subscriber is told of n3's return");
        Assert.True(views[before - 1].Absences[SimulatedNodes.Name(3)].Downed);
    }

    [SimulatedFact]
    public void A_member_that_only_another_member_cannot_hear_is_reachable_from_here()
    {
        var views = new SortedDictionary<string, MembershipView>();
        using var nodes = new SimulatedNodes(3)
        {
            AlsoStart = (system, node, _, membership) =>
            {
                Action<MembershipView> take = view => views[node.Self.Value] = view;
                system.ActorOf(Props.Create(() => new Subscriber(membership, take)));
            },
        };
        nodes.StartAll();
        nodes.Await(() => nodes.AreCluster(1, 2, 3) && views.Count == 3 && views.Values.All(v => v.Members.Count == 3), "all have seen all");

        nodes.Cut(1, 3);
        nodes.Await(() => !nodes[2].State.Unreachable.IsEmpty && !views["n1"].Unreachable.IsEmpty, "the cluster calls a member unreachable");

        Assert.Equal([SimulatedNodes.Name(3)], views["n1"].Unreachable);
        Assert.Empty(views["n2"].Unreachable);
    }

    [SimulatedFact]
    public void A_node_that_downs_itself_while_the_switch_is_away_does_not_report_a_restart()
    {
        List<RecordEvent> downings = [];
        using var nodes = new SimulatedNodes(3)
        {
            AlsoStart = (system, node, _, _) =>
            {
                Action<RecordEvent> take = e => downings.AddRange(e.Kind == EventKinds.NodeDowned ? [e] : []);
                system.ActorOf(new NodeProps(node).Membership(system.ActorOf(Props.Create(() => new Recorder(take)))));
            },
        };
        nodes.StartAll();
        nodes.Await(() => nodes.AreCluster(1, 2, 3), "all are members");

        nodes.Partition([1], [2, 3]);
        nodes.Cut(2, 3);
        nodes.Await(() => downings.Count >= 3, "each node has downed itself");

        Assert.All(downings, downing => Assert.Contains("cut off", downing.Text, StringComparison.Ordinal));
    }

    private sealed record Fail;

    private sealed class Recorder : ReceiveActor
    {
        public Recorder(Action<RecordEvent> take) => Receive(take);
    }

    private sealed class Restarting : ReceiveActor
    {
        public Restarting(Props child)
        {
            var observer = Context.ActorOf(child);
            Receive<Fail>(_ => observer.Tell(Kill.Instance));
            ReceiveAny(observer.Forward);
        }

        protected override SupervisorStrategy SupervisorStrategy() => new OneForOneStrategy(_ => Directive.Restart);
    }

    private sealed class Subscriber : ReceiveActor
    {
        public Subscriber(IActorRef observer, Action<MembershipView> take)
        {
            Receive<MembershipView>(take);
            observer.Tell(WatchMembership.Instance);
        }
    }
}
