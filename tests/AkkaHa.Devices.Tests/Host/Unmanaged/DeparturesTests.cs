using AkkaHa.Core.Model;
using AkkaHa.Devices.Host.Unmanaged;

namespace AkkaHa.Devices.Tests.Host.Unmanaged;

public sealed class DeparturesTests : IDisposable
{
    private static readonly ResourceId Id = ResourceId.Vm(101);
    private static readonly GuestExit Migrated = new("vm-101", Guid.Empty, 7, GuestExitReason.MigratedAway, "it has left");
    private static readonly RunningGuest Running = new("vm-101", Guid.Empty, 8, RunState.Running);

    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void A_manual_migration_is_remembered_across_daemon_restarts_until_it_is_forgotten()
    {
        Open().Note(Migrated);
        Assert.Equal([Id], Open().ByHand);

        Open().Forget(Id);
        Assert.Empty(Open().ByHand);
    }

    [Fact]
    public void An_HA_migration_does_not_count_as_manual_after_a_daemon_restart()
    {
        Open().Sending(Id);
        var later = Open();

        later.Note(Migrated);
        later.Note(Id, new StopOutcome(StopVerdict.Killed, "it is gone") { WasLeaving = true });

        Assert.Empty(later.ByHand);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void After_an_HA_migration_fails_or_the_guest_returns_the_next_one_counts_as_manual(bool hasLeft)
    {
        var departures = Open();
        departures.Sending(Id);
        if (hasLeft)
            departures.Look()([]);
        else
            departures.Note(Id, new MigrationOutcome(MigrationStage.Failed, "it runs on here"));
        departures.Look()([Running]);

        departures.Note(Migrated);

        Assert.Equal([Id], departures.ByHand);
    }

    [Fact]
    public void Only_a_scan_that_began_after_the_departure_shows_that_the_guest_has_returned()
    {
        var departures = Open();
        var earlier = departures.Look();
        departures.Note(Migrated);

        earlier([Running]);
        Assert.Equal([Id], departures.ByHand);
        departures.Look()([Running]);
        Assert.Empty(departures.ByHand);
    }

    private Departures Open() => OutgoingMigrationFile.Open(_folder["run"]);
}
