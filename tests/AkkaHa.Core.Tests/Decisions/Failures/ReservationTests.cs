using System.Collections.Immutable;
using AkkaHa.Core.Decisions.Failures;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Core.State.Nodes;
using AkkaHa.Core.Tests.Decisions.Placement;

namespace AkkaHa.Core.Tests.Decisions.Failures;

public sealed class ReservationTests
{
    private static readonly NodeName Self = Cluster.Node(1);
    private static readonly NodeName Other = Cluster.Node(2);

    [Theory]
    [InlineData(true, false, "", nameof(KeyStep.Register))]
    [InlineData(true, false, "R12", nameof(KeyStep.Register))]
    [InlineData(true, true, "R2", nameof(KeyStep.Register))]
    [InlineData(true, true, "R12", nameof(KeyStep.Keep))]
    [InlineData(true, true, "1", nameof(KeyStep.AwaitOtherKeys))]
    [InlineData(false, false, "", nameof(KeyStep.AwaitEmpty))]
    [InlineData(false, true, "R2", nameof(KeyStep.AwaitEmpty))]
    [InlineData(false, false, "R12", nameof(KeyStep.Keep))]
    [InlineData(false, false, "12", nameof(KeyStep.Reserve))]
    public void Only_an_empty_node_registers_and_no_online_node_is_cut_off(
        bool isEmpty, bool hasRegistered, string lun, string step)
    {
        var state = new Cluster(3).State;
        var rule = new KeyRegistration(state, Self, [Self, Other]);

        Assert.Equal(step, $"{rule.Decide(Lun(lun), isEmpty, hasRegistered)}");
    }

    [Fact]
    public void A_reservation_does_not_wait_for_a_lost_node()
    {
        var cluster = new Cluster(3);
        cluster.Lose(2);

        var rule = new KeyRegistration(cluster.State, Self, [Self, Other]);

        Assert.Equal(KeyStep.Reserve, rule.Decide(Lun("1"), isEmpty: true, hasRegistered: true));
    }

    [Fact]
    public void A_lost_boot_has_no_session_to_register_in()
    {
        var cluster = new Cluster(3);
        var boot = cluster.State.Nodes[Other].Admitted!.Value;
        Assert.NotNull(KeyRegistration.SessionOf(cluster.State, boot));

        cluster.Lose(2);

        Assert.Null(KeyRegistration.SessionOf(cluster.State, boot));
    }

    [Theory]
    [InlineData(true, true, true)]
    [InlineData(true, false, false)]
    [InlineData(false, true, false)]
    public void A_removed_key_is_a_proof_although_the_host_responds(bool isReservation, bool isOff, bool isProof)
    {
        var second = TimeSpan.FromSeconds(1);
        var task = new FenceTask(new FenceAttempt(new Boot(Other, new BootId("boot")), 20, true), 19);
        var view = new FenceView(second, task, [null], [ImmutableSortedSet<NodeName>.Empty]);
        var operation = new FenceOperation(Self, Other, [["san"]], second, second)
        {
            Reservations = isReservation ? ["san"] : [],
        };
        var evidence = new PowerEvidence(Other, [new(isOff, !isOff, "key"), HostAnswers.Reading(Other, answers: true)]);

        var (_, steps) = operation.Proceed(view, TimeSpan.MaxValue).Next.WasRead(0, evidence, [], view);

        Assert.Equal(isProof, steps.Exists(step => step is FenceStep.Prove));
    }

    [Fact]
    public void A_live_node_without_a_key_fails_the_test_but_the_device_stays_trusted()
    {
        var reading = new DeviceReading(new(Other, "san"), ProvesOff: true, IsOff: true) { IsReservation = true };

        var (afterFirst, _) = new DeviceReadings([]).Add([reading], [Other]);

        Assert.Empty(afterFirst.Add([reading], [Other]).Wrong);
        Assert.NotNull(reading.Objection("agent", [Other], [], isFixed: false));
    }

    // One digit for each node's key, after an R if the LUN is reserved.
    private static LunKeys Lun(string state) => new(
        "lun", state.StartsWith('R') ? LunWriters.Registrants : LunWriters.Everyone,
        [.. state.TrimStart('R').Select(digit => Cluster.Node(digit - '0'))]);
}
