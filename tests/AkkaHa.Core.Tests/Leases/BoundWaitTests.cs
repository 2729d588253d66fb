using System.Collections.Immutable;
using AkkaHa.Core.Leases;
using AkkaHa.Core.Membership;
using AkkaHa.Core.Model;
using AkkaHa.Core.Tests.Decisions.Placement;

namespace AkkaHa.Core.Tests.Leases;

/// <summary>pve3 is denied by entry 9. All three nodes vote.</summary>
public sealed class BoundWaitTests
{
    private static readonly BoundCase _pve3 = new(new Boot(Cluster.Node(3), new BootId("b1")), 9, LeaseTerms.None with { IsArmed = true });
    private static readonly Configuration _voters = new(1, 0, Enumerable.Range(1, 3).Select(Cluster.Node).ToImmutableSortedDictionary(n => n, n => new Voter(n, Guid.Empty, 1)));

    private readonly List<BoundQuestion> _asked = [];
    private BoundWait _pursuit = new();
    private Epoch _epoch = new(5, Cluster.Node(1), 1);

    [Fact]
    public void A_majority_whose_clocks_have_passed_the_bound_proves_the_boot_dead()
    {
        Assert.Equal(["pve3: 0 of 2 voters are timing its self-fence bound", "asks about pve3"], Pursue(1, _pve3));
        Assert.Equal([], Pursue(1.1, _pve3));
        Assert.Equal([], Answer(1, left: 7));
        Assert.Equal([], Answer(2, left: 4));
        Assert.Equal(["pve3: its watchdog must have fired in 7 s at the latest (self-fence bound)", "asks about pve3"], Pursue(1.3, _pve3));
        Assert.Equal([], Answer(2, left: 0));
        Assert.Equal(["pve3: its watchdog must have fired in 0 s at the latest (self-fence bound)", "pve3 is dead by the self-fence bound"], Answer(1, left: 0));
        Assert.Equal([], Pursue(9, _pve3));
        Assert.Equal(["pve3: "], Pursue(10));
    }

    [Fact]
    public void Answers_to_an_earlier_epoch_of_the_CRM_are_ignored()
    {
        Pursue(1, _pve3);
        Answer(1, left: 0);
        _epoch = _epoch with { Number = 6 };

        Assert.Equal(["pve3: 0 of 2 voters are timing its self-fence bound", "asks about pve3"], Pursue(1.1, _pve3));
        Assert.Equal([], Answer(2, left: 0));
        Assert.NotEmpty(Answer(3, left: 0));
    }

    private List<string> Pursue(double second, params BoundCase[] cases) => Do(_pursuit.Update([.. cases], _voters, _epoch, TimeSpan.FromSeconds(second)));

    private List<string> Answer(int node, int left) =>
        Do(_pursuit.OnAnswer(new BoundAnswer(new VoterIdentity(Cluster.Node(node), Guid.Empty, 1), _asked[^1], TimeSpan.FromSeconds(left), null)));

    private List<string> Do((BoundWait Next, ImmutableList<BoundStep> Steps) turn)
    {
        _pursuit = turn.Next;
        _asked.AddRange(turn.Steps.OfType<BoundStep.Ask>().Select(ask => ask.Question));
        return turn.Steps.ConvertAll(step => step switch
        {
            BoundStep.Ask ask => $"asks about {ask.Question.Boot.Node}",
            BoundStep.Report tell => $"{tell.Node}: {tell.Text}",
            BoundStep.Prove prove => $"{prove.Proof.Boot.Node} is dead by {prove.Proof.By}",
            _ => throw new InvariantViolation($"{step} is not known"),
        }).ToList();
    }
}
