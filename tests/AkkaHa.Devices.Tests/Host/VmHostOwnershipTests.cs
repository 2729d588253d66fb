using AkkaHa.Core.Model;
using AkkaHa.Devices.Drivers.Qemu;
using AkkaHa.Devices.Host;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Inventory;
using AkkaHa.Devices.Storage;
using AkkaHa.Devices.Tests.Drivers.Qemu;
using AkkaHa.Devices.Tests.Host.Hypervisors;
using AkkaHa.Devices.Tests.Linux.Network;
using AkkaHa.Devices.Tests.Storage;

namespace AkkaHa.Devices.Tests.Host;

/// <summary>
/// The last defence after the log and fencing: two nodes share a storage, and only the ownership record separates them.
/// </summary>
[Requires("root", "/dev/fuse", "/usr/include/fuse3", "gcc", "qemu-system-x86_64")]
public sealed class VmHostOwnershipTests : IDisposable
{
    private static readonly ResourceId Id = ResourceId.Vm(101);

    private static readonly VmDefinition Definition =
        new(Id, Guid.NewGuid(), [new VmDisk("/mnt/d.raw") { Storage = "nfs-vm" }]);

    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task A_start_that_is_older_than_the_record_is_refused_and_spawns_nothing()
    {
        var (pve1, pve2) = (Node("pve1"), Node("pve2"));
        Assert.True((await pve1.Host.StartAsync(Definition, Real.Token(5))).Runs);
        Assert.True((await pve2.Host.StartAsync(Definition, Real.Token(7))).Runs);
        pve1.Hypervisor.Calls.Clear();

        var late = await pve1.Host.StartAsync(Definition, Real.Token(6));

        Assert.Equal(StartVerdict.NotOwned, late.Verdict);
        Assert.Contains("vm:101 belongs to pve2", late.Detail);
        Assert.Contains("or a discarded cluster state, delete it", late.Detail);
        Assert.Empty(pve1.Hypervisor.Calls);
    }

    [Fact]
    public async Task Of_two_hosts_that_race_the_newer_command_always_wins_and_the_older_never_runs_after_it()
    {
        var (pve1, pve2) = (Node("pve1"), Node("pve2"));
        for (var round = 1; round <= 50; round++)
        {
            var (older, newer) = (Real.Token(2 * round), Real.Token((2 * round) + 1));
            var (first, second) = round % 2 == 0 ? (pve1, pve2) : (pve2, pve1);
            var starts = await Task.WhenAll(first.Host.StartAsync(Definition, older), second.Host.StartAsync(Definition, newer));

            Assert.True(starts[1].Runs, starts[1].Detail);
            Assert.True(starts[0].Verdict is StartVerdict.Started or StartVerdict.NotOwned, starts[0].Detail);
            Assert.Equal(newer, (await Records().ReadAsync(Id))!.Token);
            Assert.Equal(StartVerdict.NotOwned, (await first.Host.StartAsync(Definition, older)).Verdict);
        }
    }

    [Fact]
    public async Task An_incoming_guest_takes_the_record_before_it_runs_or_is_killed()
    {
        var (pve1, pve2) = (Node("pve1"), Node("pve2"));
        Assert.True((await pve1.Host.StartAsync(Definition, Real.Token(5))).Runs);
        pve2.Hypervisor.Put(Definition, RunState.Paused);
        Assert.True((await pve2.Host.ContinueIncomingAsync(Definition, Real.Token(8))).Runs);
        Assert.Equal(("pve2", Real.Token(8)), ((await Records().ReadAsync(Id))!.Owner.Node.Value, (await Records().ReadAsync(Id))!.Token));

        pve1.Hypervisor.Put(Definition, RunState.Paused);
        pve1.Hypervisor.Calls.Clear();
        var refused = await pve1.Host.ContinueIncomingAsync(Definition, Real.Token(7));
        Assert.Equal((StartVerdict.NotOwned, null), (refused.Verdict, refused.Guest));
        Assert.Equal(["kill vm:101"], pve1.Hypervisor.Calls);
    }

    [Fact]
    public async Task An_incoming_guest_keeps_running_even_if_its_record_cannot_be_written()
    {
        var node = Node("pve1", _folder["none"]);
        node.Hypervisor.Put(Definition, RunState.Paused);

        Assert.True((await node.Host.ContinueIncomingAsync(Definition, Real.Token(8))).Runs);
    }

    [Fact]
    public async Task A_gate_that_closes_while_a_storage_hangs_waits_for_no_storage_and_lets_nothing_run_later()
    {
        await using var hanging = await HangingFolder.StartAsync(_folder);
        var node = Node("pve1", hanging.Path);
        Assert.True((await node.Host.StartAsync(Definition, Real.Token(1))).Runs);
        await node.Host.KillAsync(Id);
        node.Hypervisor.Calls.Clear();
        hanging.Hang(true);
        var starting = node.Host.StartAsync(Definition, Real.Token(2));
        Assert.False(starting.IsCompleted);

        var closed = await node.Host.CloseGateAsync("lease ended", Real.Patience);

        Assert.True(closed.AllDead, closed.Detail);
        Assert.Equal(StartVerdict.GateClosed, (await starting).Verdict);
        hanging.Hang(false);
        Assert.True(node.Host.OpenGate(TimeSpan.MaxValue));
        Assert.DoesNotContain("spawn vm:101", node.Hypervisor.Calls);
    }

    [Fact]
    public async Task A_storage_that_cannot_be_reached_refuses_the_start_and_a_guest_on_another_one_starts()
    {
        var node = Node("pve1", _folder["none"]);

        Assert.Equal(StartVerdict.NotOwned, (await node.Host.StartAsync(Definition, Real.Token(5))).Verdict);
        Assert.True((await node.Host.StartAsync(Definition with { Disks = [new VmDisk("/dev/rbd0") { Storage = "rbd" }] }, Real.Token(6))).Runs);
    }

    [Fact]
    public async Task A_disk_that_another_guest_was_started_with_is_not_given_away_under_another_name()
    {
        var (pve1, pve2) = (Node("pve1"), Node("pve2"));
        var disk = _folder.Write("vm-101.raw", "a disk");
        File.CreateSymbolicLink(_folder["alias"], disk);
        Assert.True((await pve1.Host.StartAsync(With(101, disk), Real.Token(5))).Runs);

        var refused = await pve2.Host.StartAsync(With(102, _folder["alias"]), Real.Token(6));

        Assert.Equal((StartVerdict.NotOwned, Id, "pve1"), (refused.Verdict, refused.HeldBy!.Guest, refused.HeldBy.Owner.Node.Value));
        Assert.Contains($"its disk {_folder["alias"]}, which is {disk}, belongs to vm:101, which was started with it on pve1", refused.Detail, StringComparison.Ordinal);
        Assert.Empty(pve2.Hypervisor.Calls);

        pve2.Ownership.Forget(refused.HeldBy);
        Assert.True((await pve2.Host.StartAsync(With(102, _folder["alias"]), Real.Token(6))).Runs);
        Assert.Equal(StartVerdict.NotOwned, (await pve1.Host.StartAsync(With(101, disk), Real.Token(5))).Verdict);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task An_incoming_guest_is_refused_while_its_link_points_to_a_file_that_another_guest_holds(bool hasIt)
    {
        var disk = _folder.Write("d.raw", new string(' ', 4096));
        var (first, second) = (With(101, disk), With(102, File.CreateSymbolicLink(_folder["current"], disk).FullName) with { MemoryMib = 16 });
        Assert.True((await Node("pve1").Host.StartAsync(first, Real.Token(5))).Runs);
        await using var receiver = new VmHost(new QemuHypervisor(QemuHypervisorTests.Settings(_folder["run"], "pve2"), Real.Tools, Real.Time), Real.Time, ownership: Node("pve2").Ownership);
        receiver.Know([GuestTraits.Of(hasIt ? first : With(101, _folder["new.raw"]))]);
        receiver.OpenGate(TimeSpan.MaxValue);

        var incoming = await receiver.PrepareIncomingAsync(second, Real.Token(6), "tcp:127.0.0.1:0");
        await receiver.KillAsync(second.Id);

        Assert.Equal((hasIt, hasIt), (incoming.Address is null, incoming.Outcome.Detail.Contains("the disk of vm:101", StringComparison.Ordinal)));
    }

    [Fact]
    public async Task A_copy_of_a_descriptor_gives_no_second_guest_the_extent_that_it_names()
    {
        VmDefinition Vmdk(int vm, string name) => With(vm, "") with { Disks = [new VmDisk(_folder[name]) { Storage = "nfs-vm", Format = DiskFormat.Vmdk }] };
        await Real.RunAsync("qemu-img", "create", "-f", "vmdk", "-o", "subformat=monolithicFlat", _folder["one.vmdk"], "1M");
        File.Copy(_folder["one.vmdk"], _folder["two.vmdk"]);
        var pve2 = Node("pve2");
        Assert.True((await Node("pve1").Host.StartAsync(Vmdk(101, "one.vmdk"), Real.Token(5))).Runs);

        var refused = await pve2.Host.StartAsync(Vmdk(102, "two.vmdk"), Real.Token(6));

        Assert.Equal(Id, refused.HeldBy?.Guest);
        pve2.Ownership.Forget(refused.HeldBy!);
        Assert.True((await pve2.Host.StartAsync(Vmdk(102, "two.vmdk"), Real.Token(7))).Runs);
    }

    [NamespacesFact]
    public async Task A_guest_neither_starts_nor_arrives_where_the_name_of_its_disk_leads_to_the_device_of_another()
    {
        var (pve1, pve2) = (Node("pve1"), Node("pve2"));
        var device = (await Real.RunAsync("losetup", "--find", "--show", _folder.Write("lun", new string(' ', 4096)))).Output.Trim();
        try
        {
            var (first, second) = (With(101, File.CreateSymbolicLink(_folder["sdb"], device).FullName), With(102, File.CreateSymbolicLink(_folder["sdc"], device).FullName));
            Assert.True((await pve1.Host.StartAsync(first, Real.Token(5))).Runs);

            Assert.Equal(Id, (await pve2.Host.StartAsync(second, Real.Token(6))).HeldBy?.Guest);
            await using var receiver = new VmHost(new QemuHypervisor(QemuHypervisorTests.Settings(_folder["run"], "pve2"), Real.Tools, Real.Time), Real.Time, ownership: pve2.Ownership);
            receiver.OpenGate(TimeSpan.MaxValue);
            var incoming = await receiver.PrepareIncomingAsync(second, Real.Token(6), "tcp:127.0.0.1:0");
            await receiver.KillAsync(second.Id);
            Assert.Contains("is the device that vm:101 used", incoming.Outcome.Detail, StringComparison.Ordinal);
            Assert.Null(await pve2.Ownership.WrongDiskAsync(first, _ => true));
        }
        finally
        {
            await Real.RunAsync("losetup", "--detach", device);
        }
    }

    [Fact]
    public async Task Records_of_an_earlier_boot_of_the_node_are_free()
    {
        Assert.True((await Node("pve1").Host.StartAsync(With(101, "nbd://store/a"), Real.Token(5))).Runs);

        Assert.True((await Node("pve1", boot: "boot-2").Host.StartAsync(With(102, "nbd://store:10809/a"), Real.Token(6))).Runs);
    }

    [Fact]
    public async Task A_late_copy_from_an_abandoned_attempt_is_resumed()
    {
        var pve1 = Node("pve1");
        pve1.Hypervisor.Put(Definition, RunState.Prelaunch);

        var started = await pve1.Host.StartAsync(Definition, Real.Token(5));

        Assert.Equal(RunState.Running, started.Guest!.State);
        Assert.Equal(["spawn vm:101", "continue vm:101"], pve1.Hypervisor.Calls);
    }

    private static VmDefinition With(int vm, string disk) => Definition with { Id = ResourceId.Vm(vm), Disks = [new VmDisk(disk) { Storage = "nfs-vm" }] };

    private OwnershipFile Records() => new(Storage(_folder.Path), Real.Patience, Real.Time);

    private static StorageDefinition Storage(string path) => new("nfs-vm", StorageType.Dir, path, true);

    private (VmHost Host, RecordingHypervisor Hypervisor, DiskOwnership Ownership) Node(string name, string? path = null, string boot = "boot-1")
    {
        var hypervisor = new RecordingHypervisor();
        var ownership = new DiskOwnership(new Boot(new NodeName(name), new BootId(boot)), [Storage(path ?? _folder.Path)], Real.Patience, Real.Time);
        var host = new VmHost(hypervisor, Real.Time, ownership: ownership);
        host.OpenGate(TimeSpan.MaxValue);
        return (host, hypervisor, ownership);
    }
}
