using Akka.Actor;
using Akka.TestKit;
using AkkaHa.Cluster.Events;
using AkkaHa.Cluster.Storage;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Disks;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cluster.Tests.Storage;

public sealed class StorageActorTests : ActorTests
{
    private readonly FakeStorageProbe _nfs = new("nfs");
    private readonly FakeStorageProbe _local = new("local", isShared: false);
    private readonly TestProbe _events;
    private readonly TestProbe _lrm;

    public StorageActorTests()
    {
        _events = CreateTestProbe();
        _lrm = CreateTestProbe();
    }

    [Fact]
    public void A_failing_storage_is_down_for_new_guests_at_once_and_failed_for_running_ones_after_a_delay()
    {
        Start();
        Seen("nfs", s => s is { IsUp: true, IsShared: true });
        Seen("local", s => s is { IsUp: true, IsShared: false });

        _nfs.Fails = true;
        Seen("nfs", s => s is { IsUp: false, HasFailed: false });
        Event(EventKinds.StorageDown, "pve1 cannot access storage nfs");
        Seen("nfs", s => s is { IsUp: false, HasFailed: true });
        Event(EventKinds.StorageDown, "on-storage-failure now applies to guests whose own I/O fails");

        _nfs.Fails = false;
        Seen("nfs", s => s is { IsUp: true, HasFailed: false });
        Event(EventKinds.StorageUp, "pve1 can access storage nfs again");
    }

    [Fact]
    public void A_storage_that_cannot_be_probed_gets_no_new_guests_and_says_nothing_about_running_ones()
    {
        Start();
        Seen("nfs", s => s.IsUp);

        _nfs.CannotBegin = true;
        Seen("nfs", s => s is { IsUp: false, HasFailed: false });
        Event(EventKinds.StorageDown, "the probe could not run");
        Seen("nfs", s => s is { HasFailed: true, Fault: StorageFault.Refused });

        _nfs.CannotBegin = false;
        Seen("nfs", s => s.IsUp);
    }

    [Fact]
    public void A_hung_storage_blocks_no_other()
    {
        _nfs.Hangs = true;
        Start();
        Seen("local", s => s.IsUp);
        var before = _local.Probes;

        Await(() => _local.Probes > before + 3);
        Assert.Equal(1, _nfs.Probes);
    }

    [Fact]
    public async Task The_status_shows_latency_usage_and_the_last_error_even_after_recovery()
    {
        _nfs.Fails = true;
        var actor = Start();
        Seen("nfs", s => !s.IsUp);
        _nfs.Fails = false;
        Seen("nfs", s => s.IsUp);

        var own = await actor.Ask<OwnStorages>(OwnStoragesRequest.Instance, Patience);

        var nfs = own.Storages.Single(s => s.Storage == "nfs");
        Assert.Equal((true, TimeSpan.FromMilliseconds(3), 250L, 1000L), (nfs.IsAvailable, nfs.Latency, nfs.UsedBytes, nfs.TotalBytes));
        Assert.Equal("nfs failed: Input/output error", nfs.LastError);
        Assert.False(own.Storages.Single(s => s.Storage == "local").IsShared);
    }

    private IActorRef Start()
    {
        var node = TestNode.Context() with
        {
            Storages = [_nfs, _local],
            StorageProbing = new ProbeSettings { Interval = TimeSpan.FromMilliseconds(20), FailAfter = TimeSpan.FromMilliseconds(300) },
        };
        var (membership, events) = (CreateTestProbe().Ref, _events.Ref);
        var actor = Sys.ActorOf(new NodeProps(node).Storage(membership, events), ActorNames.Storage);
        actor.Tell(WatchStorages.Instance, _lrm.Ref);
        return actor;
    }

    private void Seen(string storage, Func<StorageSight, bool> wanted) =>
        _lrm.FishForMessage(m => m is StorageStatuses seen && seen.ByName.TryGetValue(storage, out var sight) && wanted(sight), Patience);

    private void Event(string kind, string text) =>
        _events.FishForMessage(m => m is RecordEvent e && e.Kind == kind && e.Text.Contains(text, StringComparison.Ordinal), Patience);
}
