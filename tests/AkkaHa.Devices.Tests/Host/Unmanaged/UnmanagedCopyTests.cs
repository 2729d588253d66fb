using System.Net.Sockets;
using System.Text;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Drills.Canary;
using AkkaHa.Devices.Drivers.Qemu;
using AkkaHa.Devices.Fencing.Watchdog;
using AkkaHa.Devices.Host;
using AkkaHa.Devices.Host.Hypervisors;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Inventory;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Processes;
using AkkaHa.Devices.Tests.Drivers.Qemu;
using AkkaHa.Devices.Tests.Linux.Network;

namespace AkkaHa.Devices.Tests.Host.Unmanaged;

/// <summary>Copies of HA guests that were started directly with QEMU, bypassing the driver.</summary>
[Requires("root", "qemu-system-x86_64", "qemu-img")]
public sealed partial class UnmanagedCopyTests : IDisposable
{
    private static readonly ResourceId Id = ResourceId.Vm(4711);
    private static readonly Guid Uuid = Guid.Parse("6a3ff6a5-6f0a-4e4c-b9c1-0d1c3d6e4711");

    private readonly TempFolder _folder = new();
    private readonly List<ChildProcess> _byHand = [];

    private string Devices => "/dev/shm/" + Path.GetFileName(_folder.Path);

    public void Dispose()
    {
        foreach (var process in _byHand)
        {
            process.Process.Kill();
            process.Dispose();
        }

        _folder.Dispose();
        if (Directory.Exists(Devices))
            Directory.Delete(Devices, recursive: true);
    }

    [Theory]
    [InlineData("-name", "web01", "-uuid", "6a3ff6a5-6f0a-4e4c-b9c1-0d1c3d6e4711")]
    [InlineData("-name", "guest=vm-4711,debug-threads=on")]
    [InlineData("-name", "web01", "-drive", "format=raw,if=ide,file={disk}")]
    public async Task A_copy_is_found_by_UUID_name_or_disk_and_killed_at_lease_expiry(params string[] arguments)
    {
        await using var host = Host();
        Start(arguments);

        var found = await Real.EventuallyAsync(() => host.ListAsync(), guests => guests.Count > 0, "the copy");
        Assert.Equal((Id, Uuid, RunState.Running), (found[0].Id!.Value, found[0].Uuid, found[0].State));
        var closed = await host.CloseGateAsync("lease ended", Real.Patience);

        Assert.True(closed.AllDead, closed.Detail);
        Assert.Equal(["vm-4711"], closed.Killed);
        Assert.True(_byHand[0].Process.HasExited);
    }

    [Fact]
    public async Task A_copy_is_found_from_the_query_alone_before_the_node_knows_the_resource()
    {
        await using var host = Host();
        host.Know([]);
        Start("-name", "web01", "-uuid", Uuid.ToString());

        var found = await Real.EventuallyAsync<RunningGuest?>(() => host.SearchAsync(new VmDefinition(Id, Uuid, [new VmDisk(_folder["d.raw"])]), isPlaced: false), guest => guest is not null, "the copy");

        Assert.Equal((Id, Uuid, RunState.Running), (found!.Id!.Value, found.Uuid, found.State));
        Assert.Single(await host.ListAsync());
        Assert.True((await host.CloseGateAsync("the test is over", Real.Patience)).AllDead);
    }

    [Fact]
    public async Task A_guest_that_only_reads_the_disk_is_not_a_copy()
    {
        await using var host = Host();
        Start("-drive", "format=raw,if=virtio,readonly=on,file={disk}");
        await OpensAsync(_byHand[0], _folder["d.raw"]);

        Assert.Empty(await host.ListAsync());
    }

    [Theory]
    [InlineData("readonly=on")]
    [InlineData("snapshot=on")]
    public async Task A_process_that_writes_a_read_only_disk_of_the_guest_is_not_a_copy(string options)
    {
        await using var host = Host();
        host.Know([GuestTraits.Of(new VmDefinition(Id, Uuid, [new VmDisk(_folder["own.raw"]), new VmDisk(_folder["d.raw"]) { Options = options }]))]);
        Start("-name", "update", "-drive", "format=raw,if=ide,file={disk}");
        await WritesAsync(_byHand[0], _folder["d.raw"]);

        Assert.Empty(await host.ListAsync());
    }

    [Fact]
    public async Task A_process_that_writes_an_overlay_on_the_disk_is_not_a_copy_and_is_named_before_a_start()
    {
        await using var host = Host();
        await Real.RunAsync("qemu-img", "create", "-f", "qcow2", "-F", "raw", "-b", _folder["d.raw"], _folder["overlay.qcow2"]);
        Start("-drive", $"format=qcow2,if=ide,file={_folder["overlay.qcow2"]}");
        await WritesAsync(_byHand[0], _folder["overlay.qcow2"]);
        await OpensAsync(_byHand[0], _folder["d.raw"]);

        var found = await host.SearchAsync(Definition(Id, Uuid), isPlaced: false);

        Assert.Equal((null, _byHand[0].Process.Id), (found?.Id, found?.ProcessId));
        Assert.Null(await host.SearchAsync(new VmDefinition(Id, Uuid, [new VmDisk(_folder["d.raw"]) { Options = "readonly=on" }]), isPlaced: false));
        Assert.Empty(await host.ListAsync());
    }

    [Fact]
    public async Task A_copy_on_a_logical_volume_is_found_by_the_current_device_of_the_volume()
    {
        Directory.CreateDirectory(Devices);
        var (volume, before, now) = ($"{Devices}/vm-4711", $"{Devices}/dm-1", $"{Devices}/dm-2");
        CanaryDisk.Create(before);
        CanaryDisk.Create(now);
        File.CreateSymbolicLink(volume, before);
        await using var host = Host(volume);

        File.Delete(volume);
        File.CreateSymbolicLink(volume, now);
        Start("-name", "somebody-elses", "-drive", "format=raw,if=ide,file=" + before);
        Start("-name", "web01", "-drive", "format=raw,if=ide,file=" + volume);
        await WritesAsync(_byHand[0], before);
        await WritesAsync(_byHand[1], now);

        var found = Assert.Single(await host.ListAsync());
        Assert.Equal((Id, _byHand[1].Process.Id), (found.Id!.Value, found.ProcessId));
    }

    [Fact]
    public async Task A_guest_that_the_driver_started_is_listed_once()
    {
        await using var host = Host();
        var started = await StartAsync(host, Id, Uuid);

        Assert.Equal(started.ProcessId, Assert.Single(await host.ListAsync()).ProcessId);
        Assert.True((await host.CloseGateAsync("the test is over", Real.Patience)).AllDead);
    }

    [Theory]
    [InlineData("linked folder")]
    [InlineData("link")]
    [InlineData("hard link")]
    [InlineData("two slashes")]
    public async Task A_copy_is_found_by_its_disk_under_another_path(string way)
    {
        await using var host = Host();
        Directory.CreateSymbolicLink(_folder["images"], _folder.Path);
        File.CreateSymbolicLink(_folder["link.raw"], _folder["d.raw"]);
        Assert.True((await Real.Tools.RunAsync(new ToolCommand("ln", [_folder["d.raw"], _folder["hard.raw"]], Real.Patience))).Succeeded);
        var path = way switch { "linked folder" => _folder["images"] + "/d.raw", "link" => _folder["link.raw"], "hard link" => _folder["hard.raw"], _ => _folder.Path + "//d.raw" };
        host.Know([new GuestTraits(Id, Uuid, [path])]);
        Start("-name", "web01", "-drive", "format=raw,if=ide,file={disk}");
        await WritesAsync(_byHand[0], _folder["d.raw"]);

        var found = await host.SearchAsync(new VmDefinition(Id, Uuid, [new VmDisk(path)]), isPlaced: false);

        Assert.Equal((Id, _byHand[0].Process.Id), (found!.Id!.Value, found.ProcessId));
    }

    [Fact]
    public async Task An_adopted_copy_keeps_its_node_from_becoming_an_arbiter()
    {
        CanaryDisk.Create(_folder["d.raw"]);
        var (place, boot) = (new GuestSettingsRecord(_folder["data"]), new BootId("b1"));
        place.Record(boot, "qemu", _folder["run"]);
        await using var host = new VmHost(new NoHypervisor(Real.Pve1), Real.Time, known: new TraitFile(_folder["run"]));
        host.Know([new GuestTraits(Id, Uuid, [_folder["d.raw"]])]);
        await host.FindStrangersAsync();
        Assert.Null(place.ArbiterProblem(boot, _folder["run"], Real.Pve1));

        Start("-name", "web01", "-drive", "format=raw,if=ide,file={disk}");
        await WritesAsync(_byHand[0], _folder["d.raw"]);

        Assert.NotNull(place.ArbiterProblem(boot, _folder["run"], Real.Pve1));
    }

    [Fact]
    public async Task A_copy_that_writes_the_real_path_of_a_disk_is_found_without_a_query_and_by_the_watchdog()
    {
        CanaryDisk.Create(_folder["d.raw"]);
        File.CreateSymbolicLink(_folder["link.raw"], _folder["d.raw"]);
        var file = new TraitFile(_folder["run"]);
        await using var host = new VmHost(new QemuHypervisor(QemuHypervisorTests.Settings(_folder["run"], "pve1"), Real.Tools, Real.Time), Real.Time, known: file);
        host.Know([new GuestTraits(Id, Uuid, [_folder["link.raw"]])]);
        await host.FindStrangersAsync();
        var feeder = new KnownCopies(file);
        feeder.Reload();

        Start("-name", "web01", "-drive", "format=raw,if=ide,file={disk}");
        await WritesAsync(_byHand[0], _folder["d.raw"]);

        Assert.Equal(Id, Assert.Single(await host.ListAsync()).Id);
        Assert.True(feeder.MayAnyBeAlive());
    }

    [Fact]
    public async Task A_found_copy_stays_known_to_the_next_daemon_and_the_watchdog_after_it_changes_its_file()
    {
        CanaryDisk.Create(_folder["d.raw"]);
        var file = new TraitFile(_folder["run"]);
        VmHost Daemon() => new(new QemuHypervisor(QemuHypervisorTests.Settings(_folder["run"], "pve1"), Real.Tools, Real.Time), Real.Time, known: file);
        Start("-name", "web01", "-drive", "format=raw,if=ide,file={disk}");
        await WritesAsync(_byHand[0], _folder["d.raw"]);
        await using (var first = Daemon())
        {
            first.Know([new GuestTraits(Id, Uuid, [_folder["d.raw"]])]);
            Assert.Single(await first.ListAsync());
        }

        File.Move(_folder["d.raw"], _folder["overlay.raw"]);
        await using var next = Daemon();
        next.Recall();
        next.Know([new GuestTraits(Id, Uuid, [_folder["d.raw"]])]);
        var feeder = new KnownCopies(file);
        feeder.Reload();

        Assert.Equal(_byHand[0].Process.Id, Assert.Single(await next.ListAsync()).ProcessId);
        Assert.True(feeder.MayAnyBeAlive());
    }

    [Fact]
    public async Task A_copy_removed_from_HA_is_bound_by_the_lease_until_it_exits_and_a_new_one_on_its_disk_is_not()
    {
        CanaryDisk.Create(_folder["d.raw"]);
        var file = new TraitFile(_folder["run"]);
        var feeder = new KnownCopies(file);
        VmHost Daemon() => new(new NoHypervisor(Real.Pve1), Real.Time, known: file);
        Start("-name", "web01", "-drive", "format=raw,if=ide,file={disk}");
        await WritesAsync(_byHand[0], _folder["d.raw"]);
        await using (var first = Daemon())
        {
            first.Know([new GuestTraits(Id, Uuid, [_folder["d.raw"]])]);
            first.Know([]);
        }

        feeder.Reload();
        Assert.True(feeder.MayAnyBeAlive());
        await using var next = Daemon();
        next.Recall();
        Assert.True((await next.CloseGateAsync("lease ended", Real.Patience)).AllDead);
        await _byHand[0].Process.Exited.WaitAsync(Real.Patience, Real.Time);

        Start("-name", "web01", "-drive", "format=raw,if=ide,file={disk}");
        await WritesAsync(_byHand[1], _folder["d.raw"]);
        Assert.Empty(await next.ListAsync());
        Assert.False(feeder.MayAnyBeAlive());
        await next.FindStrangersAsync();
        Assert.Empty(file.Read());
    }

    [Theory]
    [InlineData(true, "nbd://store/vm-4711", "-blockdev", """{"driver":"nbd","server":{"type":"inet","host":"store","port":"10809"},"export":"vm-4711","node-name":"libvirt-1-storage"}""")]
    [InlineData(true, "nbd://store/vm-4711", "-drive", "file=nbd://STORE:10809/vm-4711,format=raw")]
    [InlineData(true, "nbd://store/vm-4711", "-hda", "nbd://store/vm-4711")]
    [InlineData(true, "nbd://store/vm-4711", "-enable-kvm", "nbd://store/vm-4711")]
    [InlineData(true, "nbd://store/vm-4711", "-snapshot", "-drive", "file=nbd://store/vm-4711,snapshot=off")]
    [InlineData(true, "nbd://store/vm-4711", "-snapshot", "-drive", "file=nbd://store/vm-4711,snapshot=no")]
    [InlineData(true, "rbd:vms/vm-4711", "-drive", "file=rbd:vms/vm-4711:conf=/etc/ceph/ceph.conf:id=admin,if=none")]
    [InlineData(true, "rbd:vms/vm-4711", "-blockdev", """{"driver":"rbd","pool":"vms","image":"vm-4711","node-name":"s"}""", "-blockdev", """{"driver":"raw","file":"s","read-only":false}""")]
    [InlineData(false, "rbd:vms/vm-4711", "-blockdev", """{"driver":"rbd","pool":"vms","image":"vm-4711","node-name":"s"}""", "-blockdev", """{"driver":"raw","file":"s","read-only":true}""")]
    [InlineData(false, "rbd:vms/vm-4711", "-blockdev", """{"driver":"rbd","pool":"vms","image":"vm-4711","read-only":true}""")]
    [InlineData(false, "nbd://store/vm-4711", "-drive", "file=nbd://store/vm-4711,readonly=on")]
    [InlineData(false, "nbd://store/vm-4711", "-drive", "file=nbd://store/vm-4711,snapshot=on")]
    [InlineData(false, "nbd://store/vm-4711", "-drive", "file=nbd://store/vm-4711,snapshot=yes")]
    [InlineData(false, "nbd://store/vm-4711", "-drive", "file=nbd://store/vm-4711,readonly=y")]
    [InlineData(false, "nbd://store/vm-4711", "-snapshot", "-hda", "nbd://store/vm-4711")]
    [InlineData(false, "nbd://store/vm-4711", "-cdrom", "nbd://store/vm-4711")]
    [InlineData(false, "nbd://store/vm-4711", "-drive", "file=nbd://store/vm-47110,format=raw")]
    [InlineData(false, "nbd://store/vm-4711", "-blockdev", "{not JSON")]
    public void A_copy_is_found_by_its_network_disk_in_any_spelling(bool isCopy, string disk, params string[] arguments) =>
        Assert.Equal(isCopy, new GuestMatcher([new GuestTraits(Id, Uuid, [disk])]).Of(new HostProcess(ProcessStat.Read(Environment.ProcessId)!) { CommandLine = new(["qemu-system-x86_64", "-name", "web01", .. arguments]) }) is not null);

    [Theory]
    [InlineData("file:///vm/a.raw", "/vm/a.raw")]
    [InlineData("file:/vm/a.raw", "/vm/a.raw")]
    [InlineData("host_device:/dev/vg/a", "/dev/vg/a")]
    [InlineData("nbd://store/a", "nbd://store/a")]
    public void A_file_with_a_driver_prefix_is_matched_by_its_path(string disk, string sought) =>
        Assert.Equal([sought], GuestTraits.Of(new VmDefinition(Id, Uuid, [new VmDisk(disk)])).Disks);

    [Fact]
    public async Task A_driver_guest_that_is_no_longer_a_resource_is_matched_by_the_disk_that_it_writes()
    {
        await using var host = Host();
        var former = await StartAsync(host, ResourceId.Vm(4712), Guid.NewGuid());

        var found = await host.SearchAsync(Definition(Id, Uuid), isPlaced: false);

        Assert.Equal((Id, former.ProcessId), (found!.Id!.Value, found.ProcessId));
        Assert.True((await host.CloseGateAsync("the test is over", Real.Patience)).AllDead);
    }

    [Fact]
    public async Task Another_resource_that_writes_the_disk_is_named_and_not_taken_for_a_copy()
    {
        await using var host = Host();
        var other = new GuestTraits(ResourceId.Vm(4712), Guid.NewGuid(), []);
        host.Know([new GuestTraits(Id, Uuid, [_folder["d.raw"]]), other]);
        await StartAsync(host, other.Id, other.Uuid);

        Assert.Equal(other.Id, (await host.SearchAsync(Definition(Id, Uuid), isPlaced: false))!.Id);
        Assert.Equal(other.Id, Assert.Single(await host.ListAsync()).Id);
        Assert.True((await host.CloseGateAsync("the test is over", Real.Patience)).AllDead);
        Assert.Null(await host.SearchAsync(Definition(Id, Uuid), isPlaced: false));
    }

    [Theory]
    [InlineData("-drive", "format=raw,if=ide,file={folder}/rescue.raw")]
    [InlineData("-drive", "format=raw,if=ide,file={folder}/link/rescue.raw")]
    [InlineData("-cdrom", "{folder}/rescue.raw")]
    public async Task An_unmanaged_guest_with_the_disk_attached_is_named_while_it_writes_and_is_not_a_copy(string option, string own)
    {
        await using var host = Host();
        CanaryDisk.Create(_folder["rescue.raw"]);
        Directory.CreateSymbolicLink(_folder["link"], _folder.Path);
        Start("-name", "rescue", option, own, "-monitor", $"unix:{_folder["monitor"]},server=on,wait=off");
        await OpensAsync(_byHand[0], _folder["rescue.raw"]);
        using var monitor = await MonitorAsync();

        await monitor.SendAsync(Encoding.UTF8.GetBytes($"drive_add 0 if=none,id=lent,format=raw,file={_folder["d.raw"]}\ndevice_add virtio-blk-pci,drive=lent\n"));
        await WritesAsync(_byHand[0], _folder["d.raw"]);
        var writer = await host.SearchAsync(Definition(Id, Uuid), isPlaced: false);
        Assert.Equal((null, _byHand[0].Process.Id), (writer!.Id, writer.ProcessId));
        Assert.Empty(await host.ListAsync());

        await monitor.SendAsync(Encoding.UTF8.GetBytes("drive_del lent\n"));
        await Real.EventuallyAsync<RunningGuest?>(() => host.SearchAsync(Definition(Id, Uuid), isPlaced: false), guest => guest is null, "the free disk");
    }

    [Fact]
    public async Task A_copy_is_found_by_a_disk_that_only_the_extra_arguments_name()
    {
        await using var host = Host(_folder["other.raw"]);
        Start("-name", "web01", "-drive", "format=raw,if=ide,file={disk}");
        await WritesAsync(_byHand[0], _folder["d.raw"]);
        var definition = new VmDefinition(Id, Uuid, [new VmDisk(_folder["other.raw"])]) { ExtraArguments = ["-drive", "format=raw,file=" + _folder["d.raw"]] };

        Assert.Equal(_byHand[0].Process.Id, (await host.SearchAsync(definition, isPlaced: false))!.ProcessId);
    }

    [Fact]
    public async Task A_query_with_a_different_disk_finds_the_writer_of_that_disk()
    {
        await using var host = Host(_folder["old.raw"]);
        Start("-name", "web01", "-drive", "format=raw,if=ide,file={disk}");
        await WritesAsync(_byHand[0], _folder["d.raw"]);

        Assert.Equal(_byHand[0].Process.Id, (await host.SearchAsync(Definition(Id, Uuid), isPlaced: false))!.ProcessId);
    }

    [Fact]
    public async Task A_second_copy_is_reported_and_killed_unless_it_awaits_a_migration()
    {
        await using var host = Host();
        var guest = await StartAsync(host, Id, Uuid);
        Start("-name", "guest=vm-4711", "-incoming", "defer", "-drive", "format=raw,if=ide,file.locking=off,file={disk}");
        Start("-name", "guest=vm-4711", "-drive", "format=raw,if=ide,file.locking=off,file={disk}");

        var listed = Assert.Single(await Real.EventuallyAsync(() => host.ListAsync(), guests => guests[0].SecondCopy is not null, "the second copy"));
        Assert.Equal((guest.ProcessId, _byHand[1].Process.Id), (listed.ProcessId, listed.SecondCopy));
        host.EndSecondCopy(listed.SecondCopy!.Value);
        await _byHand[1].Process.Exited.WaitAsync(Real.Patience);

        listed = Assert.Single(await host.ListAsync());
        Assert.Equal((guest.ProcessId, null), (listed.ProcessId, listed.SecondCopy));
        Assert.True((await host.CloseGateAsync("the test is over", Real.Patience)).AllDead);
    }

    [Fact]
    public async Task Migrating_an_unmanaged_copy_fails_at_once_with_a_remedy()
    {
        await using var host = Host();
        Start("-name", "guest=vm-4711");
        await Real.EventuallyAsync(() => host.ListAsync(), guests => guests.Count > 0, "the copy");

        var sent = await host.Migration!.CopyToSwitchOverAsync(Id, "unix:" + _folder["nobody"], new MigrationLimits(), _ => { });

        Assert.Equal((MigrationStage.Failed, MigrationStage.None), (sent.Stage, (await host.Migration.MigrationAsync(Id)).Stage));
        Assert.Contains("akkaha relocate vm:4711", sent.Detail, StringComparison.Ordinal);
    }

    private async Task<Socket> MonitorAsync()
    {
        var monitor = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        await monitor.ConnectAsync(new UnixDomainSocketEndPoint(_folder["monitor"]));
        return monitor;
    }

    private VmDefinition Definition(ResourceId id, Guid uuid) => new(id, uuid, [new VmDisk(_folder["d.raw"]) { Bus = DiskBus.Ide }]) { MemoryMib = 16 };

    private async Task<RunningGuest> StartAsync(VmHost host, ResourceId id, Guid uuid)
    {
        Assert.True(host.OpenGate(TimeSpan.MaxValue));
        var started = await host.StartAsync(Definition(id, uuid), Real.Token(1));
        Assert.True(started.Runs, started.Detail);
        return started.Guest!;
    }

    private static Task OpensAsync(ChildProcess process, string disk) => Real.EventuallyAsync(
        () => Directory.GetFiles($"/proc/{process.Process.Id}/fd").Any(fd => new FileInfo(fd).LinkTarget == disk), isOpen => isOpen, "the open disk");

    // QEMU opens a disk for reading first.
    private static Task WritesAsync(ChildProcess process, string disk) => Real.EventuallyAsync(
        () => Real.FilesWrittenBy(process.Process.Id).Contains(disk), isWritten => isWritten, "the disk that it writes");

    [Fact]
    public async Task The_next_daemon_and_its_watchdog_know_a_copy_despite_an_emptied_run_directory_and_a_lagging_log()
    {
        Directory.CreateDirectory(_folder["boot"]);
        Start("-name", "web01", "-uuid", Uuid.ToString());
        new TraitFile(_folder["run"], (_folder["boot"], Real.Time)).Write([new GuestTraits(Id, Uuid, [_folder["d.raw"]])]);
        await Real.EventuallyAsync(() => File.Exists(_folder["boot/known-guests.json"]), isThere => isThere, "the copy");
        Directory.Delete(_folder["run"], recursive: true);

        await using var next = new VmHost(new NoHypervisor(new NodeName("pve1")), Real.Time, known: new TraitFile(_folder["run"], (_folder["boot"], Real.Time)));
        next.Recall();
        Assert.True(next.KnowAlso([]));

        var feeder = new KnownCopies(new TraitFile(_folder["run"]));
        feeder.Reload();
        await Real.EventuallyAsync(() => next.ListAsync(), guests => guests.Count == 1, "the guest");
        Assert.True(feeder.MayAnyBeAlive());
    }

    [NamespacesFact]
    public async Task The_watchdog_assumes_a_live_copy_while_the_run_directory_has_no_room_for_the_list()
    {
        Directory.CreateDirectory(_folder["run"]);
        await Real.RunAsync("mount", "-t", "tmpfs", "-o", "size=8k", "run", _folder["run"]);
        try
        {
            await using var host = new VmHost(new NoHypervisor(new NodeName("pve1")), Real.Time, known: new TraitFile(_folder["run"]));
            var feeder = new KnownCopies(new TraitFile(_folder["run"]));
            await File.WriteAllBytesAsync(_folder["run/fill"], new byte[8192]);

            host.Know([new GuestTraits(Id, Uuid, [_folder["d.raw"]])]);
            feeder.Reload();
            Assert.True(feeder.MayAnyBeAlive());

            File.Delete(_folder["run/fill"]);
            await host.FindStrangersAsync();
            feeder.Reload();
            Assert.False(feeder.MayAnyBeAlive());
        }
        finally
        {
            await Real.RunAsync("umount", "--lazy", _folder["run"]);
        }
    }

    private VmHost Host(string? disk = null)
    {
        CanaryDisk.Create(_folder["d.raw"]);
        var host = new VmHost(new QemuHypervisor(QemuHypervisorTests.Settings(_folder["run"], "pve1"), Real.Tools, Real.Time), Real.Time);
        host.Know([new GuestTraits(Id, Uuid, [disk ?? _folder["d.raw"]])]);
        return host;
    }

    private void Start(params string[] arguments) => _byHand.Add(ChildProcess.Start(new ChildOptions(
        "qemu-system-i386",
        ["-accel", "tcg,tb-size=8", "-M", "pc", "-m", "16", "-nodefaults", "-display", "none", .. arguments.Select(Filled)])));

    private string Filled(string argument) => argument.Replace("{disk}", _folder["d.raw"], StringComparison.Ordinal).Replace("{folder}", _folder.Path, StringComparison.Ordinal);
}
