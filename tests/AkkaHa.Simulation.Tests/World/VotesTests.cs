using AkkaHa.Core.Model;
using AkkaHa.Protocol.Operator;
using AkkaHa.Simulation.Tests.Workers;
using AkkaHa.Simulation.World;
using Xunit.Abstractions;

namespace AkkaHa.Simulation.Tests.World;

public sealed class VotesTests(ITestOutputHelper output)
{
    private static readonly NodeName _n1 = new("n1");
    private static readonly NodeName _n2 = new("n2");
    private static readonly NodeName _n3 = new("n3");

    [SimulatedFact]
    public void A_node_whose_replica_was_lost_gets_its_vote_back_by_itself()
    {
        var world = Formed();
        var lost = Quorum(world, _n1).AnsweredBy == _n1 && Crm(world) == _n3 ? _n2 : _n3;
        world.Machine(lost).CutMains();
        world.Machine(lost).Disk.Wipe();
        world.RunFor(TimeSpan.FromSeconds(10));
        world.Machine(lost).RestoreMains();

        bool AreVotersSound() => Quorum(world, _n1) is { Electorate.Version.Index: > 0 } quorum
            && quorum.Voters.All(v => v.IsHeard && v.Replica.Contains("up to date", StringComparison.Ordinal));
        Await(world, AreVotersSound, "every voter is sound");

        Assert.StartsWith("is healthy", Quorum(world, lost).OwnReplica, StringComparison.Ordinal);
    }

    [SimulatedFact]
    public void A_new_cluster_waits_for_all_its_voters_until_an_operator_initializes_it()
    {
        var world = World();
        world.Machine(_n1).PowerOn();
        world.Machine(_n2).PowerOn();
        Await(world, () => world.Machine(_n1).Daemon is not null && Quorum(world, _n1).WaitsFor.Contains("akkaha cluster init", StringComparison.Ordinal), "the CRM says what it waits for");
        var daemon = world.Machine(_n1).Daemon;
        var crm = Crm(world);
        world.RunFor(TimeSpan.FromSeconds(60));
        // A CRM without followers does not step down for another that could do no better.
        Assert.Equal(crm, Crm(world));
        Assert.Same(daemon, world.Machine(_n1).Daemon);

        Assert.IsType<CommandAccepted>(Call(world, _n1, InitCluster.Instance));
        Await(world, () => Status(world, _n2) is { IsStale: false }, "a CRM leads");
        Assert.Contains("is already initialized", Assert.IsType<CommandRefused>(Call(world, _n2, InitCluster.Instance)).Reason, StringComparison.Ordinal);

        world.Machine(_n3).PowerOn();
        Await(world, () => Quorum(world, _n3).OwnReplica.StartsWith("is healthy", StringComparison.Ordinal), "the node that was missing has its vote");
    }

    [SimulatedFact]
    public void Votes_are_removed_and_added_one_at_a_time()
    {
        var world = Formed();
        var other = Crm(world) == _n3 ? _n2 : _n3;

        Assert.IsType<CommandAccepted>(Call(world, _n1, new ChangeVoter(VoterChange.Remove, other)));
        Await(world, () => Quorum(world, _n1).Electorate.Voters.Count == 2, "two voters are left");
        Assert.Contains($"{other} has no vote", Assert.IsType<CommandRefused>(Call(world, _n1, new ChangeVoter(VoterChange.Remove, other))).Reason, StringComparison.Ordinal);
        Assert.Contains("is not in akkaha.nodes", Assert.IsType<CommandRefused>(Call(world, _n1, new ChangeVoter(VoterChange.Add, new NodeName("n9")))).Reason, StringComparison.Ordinal);

        Assert.IsType<CommandAccepted>(Call(world, other, new ChangeVoter(VoterChange.Add, other)));
        Await(world, () => Quorum(world, other) is { Electorate.Voters.Count: 3 } q && q.OwnReplica.StartsWith("is healthy", StringComparison.Ordinal), "three voters are there again");
        Assert.Contains("the voters would stay the same", Assert.IsType<CommandRefused>(Call(world, _n1, new ChangeVoter(VoterChange.Replace, other))).Reason, StringComparison.Ordinal);
    }

    [SimulatedFact]
    public void Without_a_majority_an_operator_begins_a_new_generation_and_nodes_of_the_old_one_join_it()
    {
        var world = Formed();
        var refusedWhileQuorate = Assert.IsType<CommandRefused>(Call(world, _n1, new ForceExpected(2, [_n3], true)));
        Assert.Contains("the cluster has quorum", refusedWhileQuorate.Reason, StringComparison.Ordinal);
        // Past the grace for nodes that have just joined.
        world.RunFor(TimeSpan.FromSeconds(15));
        world.Machine(_n2).CutMains();
        world.Machine(_n3).CutMains();
        Await(world, () => Quorum(world, _n1) is { IsQuorate: false }, "n1 has no quorum");
        // n1 leaves the remaining cluster within seconds, which would abort a command that still waits for a silent
        // host.
        world.RunFor(TimeSpan.FromSeconds(10));

        Assert.Contains("leaves 1 votes, not 2", Refused(new ForceExpected(2, [_n2, _n3], true)), StringComparison.Ordinal);
        Assert.Contains("n9 has no vote", Refused(new ForceExpected(1, [_n2, new NodeName("n9")], true)), StringComparison.Ordinal);
        Assert.Contains("n2 is not proven off", Refused(new ForceExpected(1, [_n2, _n3], false)), StringComparison.Ordinal);
        Assert.IsType<CommandAccepted>(Call(world, _n1, new ForceExpected(1, [_n2, _n3], true)));
        Await(world, () => Status(world, _n1) is { IsStale: false, IsQuorate: true }, "n1 leads alone");
        var generation = Quorum(world, _n1).Electorate.Version.Generation;
        Assert.True(generation > 1);

        world.Machine(_n2).RestoreMains();
        world.Machine(_n3).RestoreMains();
        Await(world, () => Status(world, _n3) is { IsStale: false, CrmNode.Value: "n1" }, "the old ones are in the new cluster");
        var joined = Quorum(world, _n2);
        Assert.Equal(generation, joined.Electorate.Version.Generation);
        Assert.StartsWith("has no vote", joined.OwnReplica, StringComparison.Ordinal);
        Assert.IsType<CommandAccepted>(Call(world, _n2, new ChangeVoter(VoterChange.Add, _n2)));
        Assert.IsType<CommandAccepted>(Call(world, _n2, new ChangeVoter(VoterChange.Add, _n3)));
        Await(world, () => Quorum(world, _n3) is { Electorate.Voters.Count: 3 } q && q.OwnReplica.StartsWith("is healthy", StringComparison.Ordinal), "all three vote again");

        string Refused(ForceExpected command) => Assert.IsType<CommandRefused>(Call(world, _n1, command)).Reason;
    }

    [SimulatedFact]
    public void No_generation_is_begun_while_a_node_that_the_log_does_not_know_has_power_and_is_cut_off()
    {
        var world = World(hasBmcs: true);
        world.Machine(_n1).PowerOn();
        world.Machine(_n2).PowerOn();
        Await(world, () => Call(world, _n1, InitCluster.Instance) is CommandAccepted, "the cluster begins without n3");
        Await(world, () => Call(world, _n1, new ChangeVoter(VoterChange.Remove, _n3)) is CommandAccepted, "n3 has no vote");
        world.Machine(_n2).CutMains();
        world.Links.Cut(_n1, _n3);
        world.Machine(_n3).PowerOn();
        Await(world, () => Quorum(world, _n1) is { IsQuorate: false }, "n1 has no quorum");
        // A command that still waits for a silent host would be aborted when n1 leaves the remaining cluster.
        world.RunFor(TimeSpan.FromSeconds(15));

        Assert.Contains("n3, which is unreachable", Assert.IsType<CommandRefused>(Call(world, _n1, new ForceExpected(1, [_n2], true))).Reason, StringComparison.Ordinal);
        world.Links.Restore(_n1, _n3);
        Assert.IsType<CommandAccepted>(Call(world, _n1, new ForceExpected(1, [_n2], true)));
    }

    [SimulatedFact]
    public void A_confirmation_that_voters_are_off_is_refused_while_a_fence_device_reads_one_as_on()
    {
        var world = Formed(hasBmcs: true);
        world.Machine(_n2).Daemon!.Kill();
        world.Machine(_n3).CutMains();
        Await(world, () => Quorum(world, _n1) is { IsQuorate: false }, "n1 has no quorum");

        Assert.Contains("n2 has power", Assert.IsType<CommandRefused>(Call(world, _n1, new ForceExpected(1, [_n2, _n3], true))).Reason, StringComparison.Ordinal);
        Assert.IsType<CommandAccepted>(Call(world, _n1, new ForceExpected(1, [_n2, _n3], true) { IsForced = true }));
    }

    [SimulatedFact]
    public void Excluded_voters_are_not_a_quorum_when_they_return_while_the_new_generation_is_cut_off()
    {
        var world = Formed();
        world.Machine(_n2).CutMains();
        world.Machine(_n3).CutMains();
        Await(world, () => Quorum(world, _n1) is { IsQuorate: false }, "n1 has no quorum");
        Assert.IsType<CommandAccepted>(Call(world, _n1, new ForceExpected(1, [_n2, _n3], true)));
        Await(world, () => Status(world, _n1) is { IsStale: false } s && s.Nodes.Count(n => n.IsMember) == 1, "n1 is alone");
        world.Machine(_n2).RestoreMains();
        world.Machine(_n3).RestoreMains();
        Await(world, () => Status(world, _n1) is { IsStale: false } s && s.Nodes.All(n => n is { IsMember: true, Condition: "online" }), "all are back");

        foreach (var (from, to) in new[] { (_n1, _n2), (_n2, _n1), (_n1, _n3), (_n3, _n1) })
            world.Links.Cut(from, to);
        // They count it as a member until its heartbeats time out.
        world.RunFor(TimeSpan.FromSeconds(10));
        for (var second = 10; second < 90; second++)
        {
            world.RunFor(TimeSpan.FromSeconds(1));
            Assert.True(world.Oracles.Violation is null, world.Oracles.Violation?.ToString());
            Assert.False(Quorum(world, _n2).IsQuorate || Quorum(world, _n3).IsQuorate, $"after {second} s they call themselves quorate");
        }

        Assert.True(Quorum(world, _n1).IsQuorate);
    }

    private SimulatedWorld World(bool hasBmcs = false) =>
        new(new WorldSettings { Seed = 11, Nodes = [_n1, _n2, _n3], ActorLogLevel = "WARNING", HasBmcs = hasBmcs }, output.WriteLine);

    private SimulatedWorld Formed(bool hasBmcs = false)
    {
        var world = World(hasBmcs);
        world.PowerOn();
        Await(world, () => Status(world, _n1) is { IsStale: false }, "the cluster is formed");
        return world;
    }

    private static NodeName? Crm(SimulatedWorld world) => Status(world, _n1)?.CrmNode;

    private static StatusReply? Status(SimulatedWorld world, NodeName node) => Call(world, node, StatusRequest.Instance) as StatusReply;

    private static QuorumStatus Quorum(SimulatedWorld world, NodeName node) =>
        Call(world, node, QuorumRequest.Instance) as QuorumStatus
        ?? new QuorumStatus { AnsweredBy = node, Electorate = new(default, [node]), WaitsFor = "no answer" };

    private static object? Call(SimulatedWorld world, NodeName node, object message)
    {
        object? reply = null;
        if (world.Machine(node).Daemon?.Ask(message, r => reply = r) != true)
            return null;
        world.RunUntil(() => reply is not null, TimeSpan.FromSeconds(30));
        return reply;
    }

    private static void Await(SimulatedWorld world, Func<bool> condition, string what)
    {
        var until = world.Elapsed + TimeSpan.FromSeconds(120);
        while (!condition())
        {
            Assert.True(world.Oracles.Violation is null, world.Oracles.Violation?.ToString());
            Assert.True(world.Elapsed < until, $"within two minutes of virtual time it did not come to it that {what}");
            world.RunFor(TimeSpan.FromMilliseconds(500));
        }
    }
}
