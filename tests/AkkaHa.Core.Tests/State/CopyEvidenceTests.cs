using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Core.State.MayRun;
using AkkaHa.Core.Tests.Decisions.Placement;
using Mono.Cecil;

namespace AkkaHa.Core.Tests.State;

public sealed class CopyEvidenceTests
{
    private static readonly string[] Marks =
    [
        nameof(ResourceRecord.AwaitedHosts), nameof(ResourceRecord.AwaitsEveryAnswer),
        nameof(ResourceRecord.IsAskedTwice), nameof(ResourceRecord.IsElsewhere), nameof(ResourceRecord.IsMovedByHand),
        nameof(ResourceRecord.IsNewlyWanted), nameof(ResourceRecord.IsStartInDoubt),
        nameof(ResourceRecord.MayHaveMoved), nameof(ResourceRecord.UnseenSince),
    ];

    private static readonly Session One = new(new Boot(Cluster.Node(1), new BootId("a")), 1);
    private static readonly Session Two = new(new Boot(Cluster.Node(2), new BootId("b")), 1);
    private static readonly Token Order = new(Epoch.None, 5);

    private readonly ResourceRecord _nowhere =
        new(new Cluster(3).Add(1, on: 1)[1].Definition, RequestedState.Started, ActualState.Recovery);

    private ResourceRecord Running => _nowhere.Evidence.Adopted(One, Order);

    private ResourceRecord Marked => _nowhere with
    {
        AwaitedHosts = [Two.Boot],
        AwaitsEveryAnswer = true,
        IsAskedTwice = true,
        IsElsewhere = true,
        IsMovedByHand = true,
        IsNewlyWanted = true,
        IsStartInDoubt = true,
        MayHaveMoved = true,
        UnseenSince = DateTimeOffset.MinValue,
    };

    [Fact]
    public void Only_a_release_makes_a_boot_absent()
    {
        foreach (var state in Enum.GetValues<CopyState>())
        {
            foreach (var happened in Enum.GetValues<CopyEvent>())
                Assert.Equal(happened == CopyEvent.Released, CopyEvidence.Next(state, happened) == CopyState.Absent);
        }
    }

    [Fact]
    public void Every_transition_stores_the_state_of_the_table()
    {
        ResourceRecord[] guests = [_nowhere, _nowhere.Evidence.Asked([One.Boot], 7), Running];
        Assert.Equal(Enum.GetValues<CopyState>(), guests.Select(guest => guest.Evidence.StateOf(One.Boot)));

        foreach (var before in guests.Select(guest => guest.Evidence))
        {
            (CopyEvent, ResourceRecord)[] transitions =
            [
                (CopyEvent.Ordered, before.Ordered(One, Order)), (CopyEvent.Ordered, before.MigratingTo(One.Boot)),
                (CopyEvent.Reported, before.Adopted(One, Order)), (CopyEvent.Reported, before.Reported(One.Boot)),
                (CopyEvent.Asked, before.Asked([One.Boot], 8)), (CopyEvent.Asked, before.Exited([One.Boot], 8, true)),
                (CopyEvent.Released, before.Released(One.Boot)),
            ];
            foreach (var (happened, after) in transitions)
            {
                Assert.Equal(CopyEvidence.Next(before.StateOf(One.Boot), happened), after.Evidence.StateOf(One.Boot));
                Assert.Equal(happened == CopyEvent.Released, after.MayStartOn(Two.Boot));
                Assert.True(after.Unheard.IsSubsetOf(after.MayRun));
            }
        }
    }

    [Fact]
    public void A_question_leaves_the_owner_held_and_outdates_earlier_reports()
    {
        var asked = Running.Evidence.Asked([One.Boot, Two.Boot], 7).Evidence;

        Assert.Equal((CopyState.Held, CopyState.Unheard), (asked.StateOf(One.Boot), asked.StateOf(Two.Boot)));
        Assert.Equal((true, false), (asked.IsOutdated(6), asked.IsOutdated(7)));
        Assert.Equal((true, false), (asked.LacksOnlyAnswers(except: One.Boot), asked.LacksOnlyAnswers()));
        Assert.False(asked.MayStartOn(One.Boot));
    }

    [Fact]
    public void An_exit_needs_two_rounds_of_answers()
    {
        var first = Running.Evidence.Released(One.Boot).Evidence.Exited([Two.Boot], 7, asksTwice: true);
        var answered = first.Evidence.Released(Two.Boot);
        var second = answered.Evidence.Exited([Two.Boot], 9, asksTwice: false).Evidence.Released(Two.Boot);

        Assert.Equal([false, true, false], new[] { first, answered, second }.Select(g => g.Evidence.IsSecondRoundDue));
        Assert.True(second is { MayHaveMoved: true, Evidence.IsNowhere: true });
    }

    [Fact]
    public void An_order_clears_the_marks_of_a_move_and_its_confirmation_the_rest()
    {
        var ordered = Marked.Evidence.Ordered(One, Order);

        Assert.Equal(["AwaitedHosts", "AwaitsEveryAnswer", "UnseenSince"], MarksOf(ordered));
        Assert.Empty(MarksOf(ordered.Evidence.Confirmed()));
    }

    [Fact]
    public void A_start_stays_in_doubt_while_its_copy_may_be_alive()
    {
        Assert.Equal(["IsStartInDoubt"], MarksOf(Marked.Evidence.Adopted(One, Order)));
        Assert.True(Running.Evidence.AfterLogGap().Evidence.Ordered(One, Order).IsStartInDoubt);
    }

    [Fact]
    public void An_operator_clears_only_a_manual_migration() =>
        Assert.Equal(["IsElsewhere", "IsMovedByHand"], Marks.Except(MarksOf(Marked.Evidence.Cleared())));

    [Fact]
    public void A_dead_boot_is_awaited_only_if_it_never_answered_for_a_newly_wanted_guest()
    {
        var asked = _nowhere.Evidence.Asked([One.Boot], 7);
        var wanted = asked.Evidence.Wanted();
        var awaited = wanted.Evidence.AwaitIfUnanswered(One.Boot).Evidence.Released(One.Boot);

        Assert.True(awaited.Evidence.Awaits(One.Boot));
        Assert.Empty(asked.Evidence.AwaitIfUnanswered(One.Boot).AwaitedHosts);
        Assert.Empty(wanted.Evidence.AwaitIfUnanswered(Two.Boot).AwaitedHosts);
        Assert.Empty(awaited.Evidence.NodeRemoved(One.Node).AwaitedHosts);
    }

    [Fact]
    public void No_other_type_of_the_core_writes_the_evidence()
    {
        string[] sets = [nameof(ResourceRecord.MayRun), nameof(ResourceRecord.Unheard)];
        var setters = Marks.Concat(sets).Append(nameof(ResourceRecord.UnheardSince)).Select(n => $"set_{n}").ToList();
        using var module = ModuleDefinition.ReadModule(typeof(ResourceRecord).Assembly.Location);

        var writers =
            from type in module.GetTypes()
            from method in type.Methods
            where method.HasBody
            from called in method.Body.Instructions.Select(instruction => instruction.Operand).OfType<MethodReference>()
            where called.DeclaringType.Name == nameof(ResourceRecord) && setters.Contains(called.Name)
            select type.FullName;

        Assert.Equal(typeof(CopyEvidence).FullName, Assert.Single(writers.Distinct()));
    }

    private string[] MarksOf(ResourceRecord guest) =>
    [
        .. from name in Marks
           let mark = typeof(ResourceRecord).GetProperty(name)!
           where !Equals(mark.GetValue(guest), mark.GetValue(_nowhere))
           select name,
    ];
}
