using AkkaHa.Core.Model;
using AkkaHa.Devices.Drivers.Commands;
using AkkaHa.Devices.Fencing.Watchdog;
using AkkaHa.Devices.Host;
using AkkaHa.Devices.Host.Hypervisors;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Inventory;
using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Tests.Host.Unmanaged;

// Copies and writers whose command line does not begin with a name of QEMU.
public sealed partial class UnmanagedCopyTests
{
    private const string NamedGuest = "-accel tcg,tb-size=8 -M pc -m 16 -nodefaults -display none -name vm-4711";

    [Theory]
    [InlineData("exec ./link")]
    [InlineData("exec -a web01 qemu-system-i386")]
    public async Task A_copy_is_found_whatever_its_program_is_called(string call)
    {
        await using var host = Host();
        File.CreateSymbolicLink(_folder["link"], ToolPath.Require("qemu-system-i386"));

        StartShell($"{call} {NamedGuest}");

        Assert.Equal(Id, (await Real.EventuallyAsync(() => host.ListAsync(), guests => guests.Count > 0, "the copy"))[0].Id);
    }

    [Fact]
    public async Task A_copy_is_found_even_if_its_process_was_a_script_at_the_last_scan()
    {
        await using var host = Host();
        await Real.RunAsync("mkfifo", _folder["go"]);
        await OpensAsync(StartShell($"exec 3<>go; read -u 3; exec qemu-system-i386 {NamedGuest}"), _folder["go"]);
        Assert.Empty(await host.ListAsync());

        await Real.RunAsync("sh", "-c", $"echo >{_folder["go"]}");

        Assert.Equal(Id, (await Real.EventuallyAsync(() => host.ListAsync(), guests => guests.Count > 0, "the copy"))[0].Id);
    }

    [Fact]
    public async Task Another_program_that_writes_the_disk_is_named_before_a_start_and_outlives_the_lease()
    {
        await using var host = Host();
        var writer = StartShell($"exec qemu-nbd -f raw -k {_folder["nbd"]} d.raw");
        await WritesAsync(writer, _folder["d.raw"]);

        Assert.Equal($"the process {writer.Process.Id} (qemu-nbd)", (await host.SearchAsync(Definition(Id, Uuid), isPlaced: false))?.Name);
        Assert.Empty((await host.CloseGateAsync("lease ended", Real.Patience)).Killed);
        Assert.False(writer.Process.HasExited);
    }

    [Fact]
    public async Task A_program_that_writes_the_extent_of_an_image_is_named_before_a_start()
    {
        await using var host = Host();
        await Real.RunAsync("qemu-img", "create", "-f", "vmdk", "-o", "subformat=monolithicFlat", _folder["d.vmdk"], "1M");
        var writer = StartShell("exec sleep 1000 3<>d-flat.vmdk");
        await WritesAsync(writer, _folder["d-flat.vmdk"]);

        var found = await host.SearchAsync(new VmDefinition(Id, Uuid, [new VmDisk(_folder["d.vmdk"]) { Format = DiskFormat.Vmdk }]), isPlaced: false);

        Assert.Equal(writer.Process.Id, found?.ProcessId);
    }

    [Theory]
    [InlineData("exec sleep 1000 <d.raw")]
    [InlineData("cp /bin/bash smbd; mkfifo never; exec ./smbd -c 'exec 3<>d.raw; read <>never'")]
    public async Task A_program_that_only_reads_or_exports_the_disk_blocks_no_start(string script)
    {
        await using var host = Host();
        await OpensAsync(StartShell(script), _folder["d.raw"]);

        Assert.Null(await host.SearchAsync(Definition(Id, Uuid), isPlaced: false));
    }

    [Fact]
    public async Task An_unknown_command_status_hides_no_writer()
    {
        await using var host = new VmHost(new CommandHypervisor(new ExecCommands(["false"]), new CommandSettings(_folder["run"]), Real.Tools, Real.Time), Real.Time);
        await Assert.ThrowsAsync<IOException>(() => host.SearchAsync(Definition(Id, Uuid), isPlaced: false));
        var writer = StartShell("exec sleep 1000 3<>d.raw");
        await WritesAsync(writer, _folder["d.raw"]);

        Assert.Equal(writer.Process.Id, (await host.SearchAsync(Definition(Id, Uuid), isPlaced: false))?.ProcessId);
    }

    [Theory]
    [InlineData(true, false, true)]
    [InlineData(true, true, false)]
    [InlineData(false, false, false)]
    public async Task A_killed_external_copy_still_counts_as_alive_only_if_it_ran_at_a_lease_expiry(
        bool hadLease, bool hasLease, bool countsAsAlive)
    {
        var file = new TraitFile(_folder["run"]);
        var feeder = new KnownCopies(file);
        await using var host = new VmHost(new NoHypervisor(Real.Pve1), Real.Time, known: file);
        host.Know([new GuestTraits(Id, Uuid, [_folder["d.raw"]])]);
        StartShell($"exec qemu-system-i386 {NamedGuest}");
        await Real.EventuallyAsync(() => host.ListAsync(), guests => guests.Count > 0, "the copy");
        feeder.Reload();
        feeder.TrackRespawning(() => hadLease);

        Assert.True((await host.KillAsync(Id)).IsGone);
        await Real.EventuallyAsync(() => KnownProcess.Of(_byHand[0].Process.Id), process => process is null, "the end of the copy");
        feeder.TrackRespawning(() => hasLease);

        Assert.Equal(countsAsAlive, feeder.MayAnyBeAlive());
    }

    [Theory]
    [InlineData(1, false, false)]
    [InlineData(3, false, false)]
    [InlineData(1, true, true)]
    [InlineData(3, true, true)]
    [InlineData(0, true, false)]
    public async Task A_guest_of_a_command_seems_gone_once_its_QEMU_has_ended_unless_the_command_says_that_it_runs(int status, bool hasEnded, bool seemsGone)
    {
        var command = _folder.Script("guest", $"[ $1 = status ] && exit $(cat {_folder.Write("status", "0")})");
        var settings = new CommandSettings(_folder["run"]) { MonitorInterval = TimeSpan.FromHours(1) };
        await using var host = new VmHost(new CommandHypervisor(new ExecCommands([command]), settings, Real.Tools, Real.Time), Real.Time);
        host.Know([new GuestTraits(Id, Uuid, [_folder["d.raw"]])]);
        var qemu = StartShell($"exec qemu-system-i386 {NamedGuest}");
        await Real.EventuallyAsync(() => host.ListAsync(), guests => guests.Count > 0, "the guest");
        Assert.Equal(0, (await host.SearchAsync(Definition(Id, Uuid), isPlaced: false))?.ProcessId);

        _folder.Write("status", $"{status}");
        if (hasEnded)
            qemu.KillTree();

        await Real.EventuallyAsync(() => KnownProcess.Of(qemu.Process.Id), process => process is null == hasEnded, "the end of its process");
        await Real.EventuallyAsync(() => host.ListAsync(), guests => guests.Single().SeemsGone == seemsGone, $"that it seems gone: {seemsGone}");
    }

    [Theory]
    [InlineData("web01", "d.raw", "other.raw", 4711)]
    [InlineData("web01", "other.raw", "d.raw", 4712)]
    [InlineData("vm-4712", "d.raw", "other.raw", 4712)]
    public async Task A_copy_that_writes_the_disks_of_two_guests_is_matched_by_name_and_then_by_its_first_disk(
        string name, string first, string second, int guest)
    {
        await using var host = Host();
        host.Know([new GuestTraits(Id, Uuid, [_folder["d.raw"]]), new GuestTraits(ResourceId.Vm(4712), Guid.NewGuid(), [_folder.Write("other.raw", new string(' ', 4096))])]);

        Start("-name", name, "-uuid", Guid.NewGuid().ToString(), "-drive", $"format=raw,if=virtio,file={_folder[first]}", "-drive", $"format=raw,if=virtio,file={_folder[second]}");
        await WritesAsync(_byHand[0], _folder[first]);
        await WritesAsync(_byHand[0], _folder[second]);

        Assert.Equal(ResourceId.Vm(guest), Assert.Single(await host.ListAsync()).Id);
    }

    private ChildProcess StartShell(string script)
    {
        _byHand.Add(ChildProcess.Start(new ChildOptions("bash", ["-c", $"cd {_folder.Path}; {script}"])));
        return _byHand[^1];
    }
}
