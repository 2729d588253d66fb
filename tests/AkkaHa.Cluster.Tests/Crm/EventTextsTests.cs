using AkkaHa.Cluster.Crm;
using AkkaHa.Core.Log;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cluster.Tests.Crm;

public sealed class EventTextsTests
{
    private static readonly Session Target = new(new Boot(TestNode.Pve2, new BootId("boot-1")), 1000);

    [Fact]
    public void Each_migration_that_a_lost_node_aborts_is_reported()
    {
        var lost = new LogEntry(7, TestNode.Token(7).Epoch, new LoseNode(Target.Boot, "it is not heard"));

        Assert.Equal(
            [(EventKinds.NodeLost, "pve2", "it is not heard; its guests wait for proof that it is off"), (EventKinds.ResourceMoveFailed, "vm:100", "the migration of vm:100 was aborted: pve2 was lost")],
            EventTexts.Of(lost, Moving(MigrationPhase.Preparing), Moving(MigrationPhase.Aborting)).Select(e => (e.Kind, e.Subject, e.Text)));
        Assert.Single(EventTexts.Of(lost, Moving(MigrationPhase.Aborting), Moving(MigrationPhase.Aborting)));
    }

    [Theory]
    [InlineData(50, "vm:100 was down for 50 s in its last recovery; its RTO is 30 s")]
    [InlineData(20, null)]
    public void A_recovery_that_exceeds_its_RTO_is_reported(int seconds, string? text)
    {
        var lostAt = DateTimeOffset.UnixEpoch.AddDays(1);
        var away = new ResourceRecord(TestNode.Vm(100) with { Rto = TimeSpan.FromSeconds(30) }, RequestedState.Started, ActualState.Starting)
        {
            Owner = Target,
            Token = TestNode.Token(7),
            AwaySince = lostAt,
        };
        var before = ClusterState.Empty.With(away);
        var started = new LogEntry(8, TestNode.Token(8).Epoch, new ConfirmStart(away.Id, Target, away.Token) { At = lostAt + TimeSpan.FromSeconds(seconds) });

        var after = before.With(away with { Actual = ActualState.Started, AwaySince = null, LastAway = TimeSpan.FromSeconds(seconds) });

        Assert.Equal(text, EventTexts.Of(started, before, after).SingleOrDefault(e => e.Kind == EventKinds.RecoverySlow)?.Text);
    }

    private static ClusterState Moving(MigrationPhase phase) => ClusterState.Empty.With(
        new ResourceRecord(TestNode.Vm(100), RequestedState.Started, ActualState.Migrating) { Migration = new Migration(TestNode.Session, Target, phase, "for the test") });
}
