using AkkaHa.Core.Decisions;
using AkkaHa.Core.Decisions.Storages;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Disks;
using AkkaHa.Core.Model.Guests;
using AkkaHa.Core.Tests.Decisions.Placement;

namespace AkkaHa.Core.Tests.Decisions.Storages;

/// <summary>The probes of pve1 fail, and pve2 could run its guest.</summary>
public sealed class StorageImpactTests
{
    private const string File = "/mnt/vm/1.raw", Image = "rbd:vms/1";
    private const string Killed = "killed", Waits = "guest-without-storage", Runs = "storage-down";

    private readonly Cluster _cluster = new(2);

    [Theory]
    [InlineData("a hard NFS mount stalls, or is slow", File, StorageFault.Hang, "", Waits)]
    [InlineData("the same under a container", File, StorageFault.Hang, "uncounted", Waits)]
    [InlineData("an earlier error does not free its requests", File, StorageFault.Hang, "paused", Waits)]
    [InlineData("the kernel's Ceph client waits", Image, StorageFault.Hang, "", Waits)]
    [InlineData("only the daemon's login fails", Image, StorageFault.Refused, "answered", Runs)]
    [InlineData("only the daemon's login hangs", Image, StorageFault.Hang, "answered", Runs)]
    [InlineData("the login fails beside a container", Image, StorageFault.Refused, "uncounted", Runs)]
    [InlineData("the login fails while an OSD restarts", Image, StorageFault.Refused, "waiting", Waits)]
    [InlineData("the share was unmounted lazily", File, StorageFault.Refused, "", Runs)]
    [InlineData("its other disk's server is silent", File, StorageFault.Refused, "cut-off", Runs)]
    [InlineData("the host has no route to Ceph", Image, StorageFault.Hang, "cut-off", Killed)]
    [InlineData("the target rejects the host's connections", Image, StorageFault.Refused, "cut-off", Killed)]
    [InlineData("Ceph has blocked the whole host", Image, StorageFault.Refused, "answered failing", Killed)]
    [InlineData("the mount fails, and the guest has met no error", File, StorageFault.IoError, "", Waits)]
    [InlineData("the mount fails under a script's guest", File, StorageFault.IoError, "uncounted", Killed)]
    [InlineData("its export may answer with errors", Image, StorageFault.IoError, "answered uncounted", Waits)]
    [InlineData("the guest has gone read-only", File, StorageFault.IoError, "error", Killed)]
    [InlineData("the error has paused the guest", File, StorageFault.IoError, "paused", Killed)]
    [InlineData("a soft mount fails slower than the probe waits", File, StorageFault.Hang, "failing", Killed)]
    internal void After_the_tolerance_the_guests_own_IO_decides(
        string what, string disk, StorageFault fault, string guest, string expected)
    {
        Start(disk);

        Assert.Equal((what, expected), (what, Outcome(Failed(fault), guest)));
    }

    [Theory]
    [InlineData("paused", Waits)]
    [InlineData("error", Waits)]
    [InlineData("uncounted", Waits)]
    [InlineData("failing", Killed)]
    public void Within_the_tolerance_only_writes_that_keep_failing_are_a_reason(string guest, string expected)
    {
        Start(File);

        Assert.Equal(expected, Outcome(Failed(StorageFault.IoError) with { IsTolerated = true }, guest));
    }

    [Theory]
    [InlineData(StorageFailurePolicy.Stop, StopFailurePolicy.Error)]
    [InlineData(StorageFailurePolicy.Relocate, StopFailurePolicy.Fence)]
    public void A_policy_that_does_not_wait_for_a_hung_mount_applies_after_the_tolerance(
        StorageFailurePolicy onStorage, StopFailurePolicy onStop)
    {
        Start(File, guest => guest with { OnStorageFailure = onStorage, OnStopFailure = onStop });

        Assert.Equal(Waits, Outcome(Failed(StorageFault.Hang) with { IsTolerated = true }, ""));
        Assert.Equal(Runs, Outcome(Failed(StorageFault.Refused), ""));
        Assert.Equal(Killed, Outcome(Failed(StorageFault.Hang), ""));
    }

    [Fact]
    public void A_guest_that_is_cut_off_from_Ceph_waits_while_its_other_disk_hangs_in_the_kernel()
    {
        _cluster.See(1, "other", new(IsUp: true));
        _cluster.See(2, "other", new(IsUp: true));
        Start(Image, guest => guest with { Disks = [.. guest.Disks, new("other", File)] });

        _cluster.See(1, "other", Failed(StorageFault.Hang));

        Assert.Equal(Waits, Outcome(Failed(StorageFault.Hang), "cut-off"));
    }

    [Theory]
    [InlineData("", true, false)]
    [InlineData("error", true, true)]
    [InlineData("paused", true, true)]
    [InlineData("error", false, false)]
    [InlineData("paused", false, false)]
    public void A_guest_that_has_waited_is_restarted_only_if_an_error_remains(
        string guest, bool hasWaited, bool isRestarted)
    {
        Start(File);
        var seen = See(new(IsUp: true) { IsBackFromFailure = hasWaited }, guest);
        var host = seen.Reports[Cluster.Node(1)];
        var stop = new Order.Stop(host.Session, Cluster.Vm(1), Token.None) { LostStorage = "vms" };

        var restarts = FailingWrites.Decide(_cluster.State, seen with { LastingWriteFailures = [Cluster.Vm(1)] });

        Assert.Equal(isRestarted, restarts.Any());
        Assert.Equal(isRestarted, stop.Rechecked(host.Of(stop.Id), host.Storages) is Order.Stop);
    }

    [Fact]
    public void A_paused_guest_is_resumed_although_the_daemon_is_locked_out()
    {
        Start(Image);

        Assert.Single(DiskErrors.ToResume(_cluster.State, See(Failed(StorageFault.Refused), "paused")));
        Assert.Empty(DiskErrors.ToResume(_cluster.State, See(Failed(StorageFault.Hang), "paused")));
    }

    private static StorageSight Failed(StorageFault fault) =>
        new(IsUp: false, HasFailed: true) { IsFailing = true, Fault = fault };

    private static GuestReport With(GuestReport guest, string word) => word switch
    {
        "uncounted" => guest with { ShowsWriteErrors = false },
        "answered" => guest with { StorageContact = StorageContact.Answered },
        "waiting" => guest with { StorageContact = StorageContact.Waiting },
        "cut-off" => guest with { StorageContact = StorageContact.CutOff },
        "error" => guest with { Writes = WriteFailure.Seen },
        "failing" => guest with { Writes = WriteFailure.Persistent },
        "paused" => guest with { Standstill = Standstill.DiskError },
        _ => throw new ArgumentException(word),
    };

    private void Start(string disk, Func<ResourceDefinition, ResourceDefinition>? change = null)
    {
        _cluster.See(1, "vms", new(IsUp: true));
        _cluster.See(2, "vms", new(IsUp: true));
        var guest = Cluster.Definition(1) with { Disks = [new("vms", disk)] };
        _cluster.Add(1, change?.Invoke(guest) ?? guest, on: 1).Run();
    }

    private Observations See(StorageSight storage, string words)
    {
        _cluster.See(1, "vms", storage);
        var seen = _cluster.Seen();
        var host = seen.Reports[Cluster.Node(1)];
        var guest = words.Split(' ', StringSplitOptions.RemoveEmptyEntries)
            .Aggregate(host.Guests[Cluster.Vm(1)] with { ShowsWriteErrors = true }, With);
        var reports = seen.Reports.SetItem(
            Cluster.Node(1), host with { Guests = host.Guests.SetItem(guest.Id, guest) });
        return seen with { Reports = reports };
    }

    private string Outcome(StorageSight storage, string guest)
    {
        var seen = See(storage, guest);
        return StorageFailures.Decide(_cluster.State, seen, _cluster.Settings).Any()
            ? Killed
            : StorageFailures.Problems(_cluster.State, seen).First().Kind.Name;
    }
}
