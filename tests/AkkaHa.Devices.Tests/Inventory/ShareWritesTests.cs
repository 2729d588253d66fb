using AkkaHa.Core.Model;
using AkkaHa.Devices.Drivers.Qemu;
using AkkaHa.Devices.Host;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Inventory;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Tests.Drivers.Qemu;
using AkkaHa.Devices.Tests.Linux.Network;

namespace AkkaHa.Devices.Tests.Inventory;

/// <summary>
/// A guest has its disk on a mounted share that does not respond. The share is a FUSE mount whose client reads no
/// requests; when that client exits, they all fail.
/// </summary>
[Requires("root", "/dev/fuse", "/usr/include/fuse3", "gcc", "qemu-system-x86_64")]
public sealed class ShareWritesTests : IAsyncLifetime
{
    private static readonly ResourceId Id = ResourceId.Vm(4715);
    private static readonly Guid Uuid = Guid.Parse("6a3ff6a5-6f0a-4e4c-b9c1-0d1c3d6e4715");

    private readonly TempFolder _folder = new();
    private ChildProcess? _client;
    private ChildProcess? _qemu;

    private string Share => _folder["the share"];

    private VmDefinition Guest => new(Id, Uuid, [new VmDisk(Share + "/d.raw")]);

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        // The next test would mistake the leftovers of a failed one for its own guest.
        if (_qemu is not null)
        {
            await _qemu.Process.KillAndWaitAsync(Real.Patience, Real.Time);
            _qemu.Dispose();
        }

        if (_client is not null)
        {
            await AnswerAsync();
            await Real.RunAsync("sh", "-c", "umount --lazy --no-canonicalize \"$0\" || true", Share);
            _client.Dispose();
        }

        _folder.Dispose();
    }

    [NamespacesFact]
    public async Task The_disk_of_a_guest_that_was_killed_here_counts_as_written_until_the_share_answers()
    {
        await MountAsync();
        await using var host = Host();
        host.Know([new GuestTraits(Id, Uuid, [Guest.Disks[0].Path])]);
        var copy = StartQemu("-uuid", Uuid.ToString());
        await Real.EventuallyAsync(() => host.ListAsync(), guests => guests.Count > 0, "the guest");

        Assert.False((await host.CloseGateAsync("lease ended", TimeSpan.Zero)).AllDead);
        await copy.Process.Exited;
        Assert.False((await host.CloseGateAsync("lease ended", TimeSpan.Zero)).AllDead);
        Assert.Equal(GuestReport.KernelAsWriter, (await host.SearchAsync(Guest, isPlaced: false))?.Name);

        await AnswerAsync();
        await Real.EventuallyAsync<RunningGuest?>(() => host.SearchAsync(Guest, isPlaced: false), writer => writer is null, "the answer");
        Assert.True((await host.CloseGateAsync("lease ended", Real.Patience)).AllDead);
        await Real.EventuallyAsync(() => new TraitFile(_folder["run"]).Read().Single().WrittenOnShares, files => files.Count == 0, "the word to the watchdog");
    }

    [NamespacesFact]
    public async Task A_hung_share_does_not_delay_a_guest_that_never_ran_here()
    {
        await MountAsync();
        await using var host = Host();

        Assert.Null(await host.SearchAsync(Guest, isPlaced: false));
        Assert.True((await host.CloseGateAsync("lease ended", TimeSpan.Zero)).AllDead);
    }

    [NamespacesFact]
    public async Task Writes_pending_on_one_share_do_not_keep_the_gate_closed_once_the_lease_returns()
    {
        await MountAsync();
        await using var host = Host();
        await host.SearchAsync(Guest, isPlaced: true);

        Assert.True(await host.CloseGateAsync("lease ended", TimeSpan.Zero) is { AllDead: false, HaveGuestsEnded: true });

        Assert.True(host.OpenGate(TimeSpan.MaxValue));
        Assert.Equal(GuestReport.KernelAsWriter, (await host.SearchAsync(Guest, isPlaced: false))?.Name);
    }

    [NamespacesFact]
    public async Task The_next_daemon_and_the_watchdog_also_wait_even_if_the_share_was_detached()
    {
        await MountAsync();
        await using var host = Host();
        Assert.Equal(GuestReport.KernelAsWriter, (await host.SearchAsync(Guest, isPlaced: true))?.Name);
        await Real.RunAsync("umount", "--lazy", "--no-canonicalize", Share);

        await using var next = Host();
        next.Recall();
        Assert.Equal(GuestReport.KernelAsWriter, (await next.SearchAsync(Guest, isPlaced: false))?.Name);
        Assert.False(LiveGuests.AreWritesOver(new TraitFile(_folder["run"]).Read()));
    }

    [NamespacesFact]
    public async Task The_files_of_a_killed_guest_are_flushed_without_another_scan()
    {
        await MountAsync();
        await using var host = Host();
        await host.SearchAsync(Guest, isPlaced: false);
        await AnswerAsync();
        StartQemu("-uuid", Uuid.ToString());
        await Real.EventuallyAsync(() => host.ListAsync(), guests => guests.Count > 0, "the guest");
        Assert.NotEmpty(new TraitFile(_folder["run"]).Read().Single().WrittenOnShares);

        Assert.True((await host.KillAsync(Id)).IsGone);

        await Real.EventuallyAsync(() => new TraitFile(_folder["run"]).Read().Single().WrittenOnShares, files => files.Count == 0, "the write-out");
    }

    [NamespacesFact]
    public async Task A_guest_given_the_disk_of_a_removed_one_also_waits_even_after_a_restart()
    {
        await MountAsync();
        await using var host = Host();
        var heir = Guest with { Id = ResourceId.Vm(4716), Uuid = Guid.NewGuid() };
        await host.SearchAsync(Guest, isPlaced: true);

        host.Know([]);

        Assert.False(LiveGuests.AreWritesOver(new TraitFile(_folder["run"]).Read()));
        Assert.Equal(GuestReport.KernelAsWriter, (await host.SearchAsync(heir, isPlaced: false))?.Name);
        await using var next = Host();
        next.Recall();
        Assert.Equal(GuestReport.KernelAsWriter, (await next.SearchAsync(heir, isPlaced: false))?.Name);
        await AnswerAsync();
        await Real.EventuallyAsync<RunningGuest?>(() => next.SearchAsync(heir, isPlaced: false), writer => writer is null, "the answer");
    }

    [NamespacesFact]
    public async Task The_last_write_of_a_killed_restore_is_awaited_even_without_a_query_for_the_guest()
    {
        await using var share = await ServeAsync();
        await using var host = Host();
        host.Know([GuestTraits.Of(Guest)]);
        using var restore = ChildProcess.Start(new ChildOptions("sh", ["-c", "exec 3<>\"$0\"; touch \"$1\"; exec sleep 600", Guest.Disks[0].Path, _folder["opened"]]));
        await Real.EventuallyAsync(() => File.Exists(_folder["opened"]), isOpen => isOpen, "the restore");
        await host.FindStrangersAsync();
        await host.FindStrangersAsync();

        await restore.Process.KillAndWaitAsync(Real.Patience, Real.Time);

        await AssertWaitsForShareAsync(host);
    }

    [NamespacesFact]
    public async Task After_a_disk_was_moved_under_its_guest_the_new_file_is_waited_for_and_the_old_one_is_forgotten()
    {
        await using var share = await ServeAsync();
        await using var host = Host();
        await host.SearchAsync(Guest, isPlaced: false);
        var copy = StartQemu("-uuid", Uuid.ToString(), "-drive", $"file={Share}/new.raw,format=raw,file.locking=off");
        await Real.EventuallyAsync(() => host.ListAsync(), guests => guests.Count > 0, "the guest");

        // A real move opens the new file before it closes the old one. An earlier scan would mistake the file for a
        // backup target.
        await Real.EventuallyAsync(() => OpenDisks.WrittenBy(copy.Process.Id).ToList(), files => files.Contains(Share + "/new.raw"), "the open file");

        await Real.EventuallyAsync(() => WrittenAfterLookAsync(host), files => files.SequenceEqual([Share + "/new.raw"]), "the new file alone");
        Assert.True((await host.ListAsync()).Single().HasMovedDisk);
        await copy.Process.KillAndWaitAsync(Real.Patience, Real.Time);

        await AssertWaitsForShareAsync(host);
    }

    [Fact]
    public async Task A_guest_that_has_closed_its_file_and_writes_no_other_one_has_moved_its_disk_to_the_network()
    {
        await using var host = Host();
        host.Know([GuestTraits.Of(Guest)]);
        StartQemu("-uuid", Uuid.ToString());
        await Real.EventuallyAsync(() => host.ListAsync(), guests => guests.Count > 0, "the guest");

        await host.FindStrangersAsync();

        Assert.True((await host.ListAsync()).Single().HasMovedDisk);
    }

    [NamespacesFact]
    public async Task A_backup_target_is_not_a_moved_disk_and_is_not_awaited()
    {
        await using var share = await ServeAsync();
        await using var host = Host();
        host.Know([GuestTraits.Of(Guest)]);
        var copy = StartQemu("-drive", $"file={Share}/new.raw,format=raw,file.locking=off", "-drive", $"file={Share}/d.raw,format=raw,file.locking=off");
        await Real.EventuallyAsync(() => host.ListAsync(), guests => guests.Count > 0, "the guest");

        Assert.Equal([Share + "/d.raw"], await WrittenAfterLookAsync(host));
        Assert.False((await host.ListAsync()).Single().HasMovedDisk);
        await copy.Process.KillAndWaitAsync(Real.Patience, Real.Time);
    }

    [NamespacesFact]
    public async Task A_mount_from_another_address_does_not_confirm_the_writes_of_the_previous_mount()
    {
        await MountAsync();
        await using var host = Host();
        await host.SearchAsync(Guest, isPlaced: true);
        await Real.RunAsync("umount", "--lazy", "--no-canonicalize", Share);
        var guests = new TraitFile(_folder["run"]).Read();

        await using (await ServeAsync("127.0.0.2"))
            Assert.False(LiveGuests.AreWritesOver(guests));
        await using (await ServeAsync("127.0.0.1"))
            await Real.EventuallyAsync(() => LiveGuests.AreWritesOver(guests), areOver => areOver, "the answer");
    }

    [NamespacesFact]
    public async Task A_hung_share_does_not_delay_a_guest_that_was_only_expected_here()
    {
        await using var share = await ServeAsync();
        await using var host = Host();
        host.Know([GuestTraits.Of(Guest)]);
        host.OpenGate(TimeSpan.MaxValue);
        var incoming = await host.PrepareIncomingAsync(Guest, Real.Token(2), "tcp:127.0.0.1:0");
        Assert.True(incoming.Address is not null, incoming.Outcome.Detail);
        Assert.Equal(RunState.Incoming, (await host.ListAsync()).Single().State);

        var written = await WrittenAfterLookAsync(host);

        await host.KillAsync(Id);
        Assert.Empty(written);
    }

    private ChildProcess StartQemu(params string[] options) =>
        _qemu = ChildProcess.Start(new ChildOptions("qemu-system-x86_64", ["-S", "-nodefaults", "-display", "none", .. options]));

    private async Task<IReadOnlyList<string>> WrittenAfterLookAsync(VmHost host)
    {
        await host.FindStrangersAsync();
        return new TraitFile(_folder["run"]).Read().Single().WrittenOnShares;
    }

    private async Task AssertWaitsForShareAsync(VmHost host)
    {
        var hang = _folder.Write("server.hang", "");
        var writer = await host.SearchAsync(Guest, isPlaced: false);
        File.Delete(hang);
        Assert.Equal(GuestReport.KernelAsWriter, writer?.Name);
        await Real.EventuallyAsync<RunningGuest?>(() => host.SearchAsync(Guest, isPlaced: false), writer => writer is null, "the answer");
    }

    /// <summary>Mounts a share that works until it is told to hang.</summary>
    private Task<FuseProgram> ServeAsync(string server = "127.0.0.1")
    {
        Directory.CreateDirectory(_folder["server"]);
        File.WriteAllBytes(_folder["server/d.raw"], new byte[512]);
        File.WriteAllBytes(_folder["server/new.raw"], new byte[512]);
        return FuseProgram.StartAsync(_folder, "hangfs", Share, _folder["server"], "d.raw", $"-osubtype=glusterfs,fsname={server}:/vm");
    }

    private async Task MountAsync()
    {
        Directory.CreateDirectory(Share);
        _client = ChildProcess.Start(new ChildOptions("sh", ["-ec", """
            exec 3<>/dev/fuse; mount -i -t fuse.glusterfs -o fd=3,rootmode=40000,user_id=0,group_id=0 127.0.0.1:/vm "$0"; touch "$0.mounted"; exec sleep 600
            """, Share]));
        await Real.EventuallyAsync(() => File.Exists(Share + ".mounted"), isMounted => isMounted, "the mount");
    }

    private async Task AnswerAsync()
    {
        _client!.Process.Kill();
        await _client.Process.Exited;
    }

    private VmHost Host() => new(new QemuHypervisor(QemuHypervisorTests.Settings(_folder["run"], "pve1"), Real.Tools, Real.Time), Real.Time, known: new TraitFile(_folder["run"]));
}
