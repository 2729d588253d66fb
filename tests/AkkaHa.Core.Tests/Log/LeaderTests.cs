using System.Collections.Immutable;
using AkkaHa.Core.Log;
using AkkaHa.Core.Membership;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.Tests.Log;

/// <summary>Bounds and refusals, which no transcript shows well.</summary>
public class LeaderTests
{
    private readonly LogWorld _world = new(LogSettings.Default with { MaxUncommittedEntries = 4 }, "pve1", "pve2", "pve3");
    private readonly List<string> _said = [];

    public LeaderTests()
    {
        foreach (var node in _world.Nodes.Values)
            _world.StartReplica(node);
        _world.Campaign(Leader, new Epoch(1, Leader.Name, 1), [.. _world.Nodes.Keys]);
        _world.Settle();
        _world.Record = _said.Add;
    }

    private LogNode Leader => _world["pve1"];

    [Fact]
    public void Uncommitted_proposals_are_bounded()
    {
        Propose(4);
        Propose(1);
        Assert.Contains("pve1 refuses the proposal: 4 entries are already waiting for a majority, and 1 more would exceed the limit of 4", _said);

        _world.Settle();
        Propose(1);
        Assert.Contains("pve1 appends 6..6", _said);
    }

    [Fact]
    public void Voters_whose_replicas_have_been_silent_too_long_are_named()
    {
        var (leader, limit) = (Leader.Leader!, TimeSpan.FromSeconds(5));
        var heard = leader.Voters.Values.Max(v => v.HeardAt!.Value);
        var since = leader.Voters.Keys.ToImmutableSortedDictionary(n => n, _ => TimeSpan.Zero);
        Assert.Empty(leader.Silent(since, heard, limit));
        Assert.Equal(["pve1", "pve2", "pve3"], leader.Silent(since, heard + limit, limit).Select(n => n.Value));
        // One voter is absent and the other has just returned, so neither could have answered during that time.
        var (away, back) = (new NodeName("pve2"), new NodeName("pve3"));
        Assert.Equal(["pve1"], leader.Silent(since.Remove(away).SetItem(back, heard + limit), heard + limit, limit).Select(n => n.Value));
    }

    [Fact]
    public void A_node_gets_a_vote_once_its_replica_has_been_reset_and_has_identified_itself_again()
    {
        var voter = new Voter(new NodeName("pve4"), Guid.NewGuid(), 1);
        var (next, first) = new NewVoter(TimeSpan.Zero).Identified(Leader.Leader!, voter);
        Assert.Equal(voter.Replica, Assert.IsType<VoterRepair.Reset>(first).Request.Replica);
        var anew = voter with { Replica = Guid.NewGuid() };
        Assert.Equal(anew, Assert.IsType<VoterRepair.Replace>(next.Identified(Leader.Leader!, anew).Repair).Change.Voters[voter.Node]);

        Assert.Null(NewVoter.Refusal(Leader.Leader!.Configuration!, voter.Node, Guid.Empty));
        Assert.Contains("log of another cluster", NewVoter.Refusal(Leader.Leader.Configuration!, voter.Node, Guid.NewGuid()), StringComparison.Ordinal);
    }

    [Fact]
    public void A_thousand_commands_go_out_as_one_message_to_each_voter_and_one_write()
    {
        var world = new LogWorld(LogSettings.Default, "pve1", "pve2", "pve3");
        foreach (var node in world.Nodes.Values)
            world.StartReplica(node);
        world.Campaign(world["pve1"], new Epoch(1, world["pve1"].Name, 1), [.. world.Nodes.Keys]);
        world.Settle();
        var lines = new List<string>();
        world.Record = lines.Add;

        world.Input(world["pve1"], new Propose([.. Enumerable.Range(0, 1000).Select(i => new Put($"p{i}"))]));
        world.Settle();

        Assert.Equal(3, lines.Count(l => l.Contains("EntriesAppended")));
        Assert.Equal(3, lines.Count(l => l.Contains(" Append ")));
        Assert.Equal(1001, world["pve1"].Leader!.CommitIndex);
    }

    [Fact]
    public void Callers_cannot_propose_genesis_or_a_no_op()
    {
        _world.Input(Leader, new Propose([new NoOp()]));
        Assert.Contains("pve1 refuses the proposal: genesis and no-op entries are written by the log itself", _said);
    }

    [Fact]
    public void A_silent_voter_is_retried_with_bounded_backoff()
    {
        _world.Crash(_world["pve3"], 0);
        Propose(1);
        _world.Settle();
        _said.Clear();

        var sent = new List<TimeSpan>();
        for (var i = 0; i < 200; i++)
        {
            _world.Now += TimeSpan.FromMilliseconds(100);
            var before = _said.Count;
            _world.Input(Leader, Tick.Instance);
            if (_said.Skip(before).Any(s => s.Contains("-> pve3 Append") && s.Contains('[')))
                sent.Add(_world.Now);
            _world.Settle();
        }
        var pauses = sent.Zip(sent.Skip(1), (a, b) => b - a).ToArray();
        Assert.Equal([400, 800, 1600, 2000, 2000], pauses.Take(5).Select(p => p.TotalMilliseconds));
        Assert.All(pauses.Skip(3), p => Assert.Equal(LogSettings.Default.RetryAfterMax, p));
    }

    [Fact]
    public void An_unwritten_entry_is_never_acknowledged()
    {
        var replica = _world["pve2"].Replica!;
        var header = new ReplyHeader(replica.Node, replica.Id, replica.StartCounter, Leader.Leader!.Epoch);

        Assert.Throws<InvariantViolation>(() => Leader.Leader!.Step(new Received(new Appended(header, 99, 1)), _world.Now));
    }

    [Fact]
    public void A_step_does_not_mutate_the_previous_leader_state()
    {
        var before = Leader.Leader!;
        var (last, round) = (before.Log.LastIndex, before.Round);

        before.Step(new Propose([new Put("x")]), _world.Now + TimeSpan.FromSeconds(1));

        Assert.Equal((last, round), (before.Log.LastIndex, before.Round));
    }

    private void Propose(int count) => _world.Input(Leader, new Propose([.. Enumerable.Range(0, count).Select(i => new Put($"p{i}"))]));
}
