using AkkaHa.Core.Model;
using AkkaHa.Devices.Drivers.Commands;
using AkkaHa.Devices.Host;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Inventory;
using AkkaHa.Devices.Inventory.Records;
using AkkaHa.Devices.Processes;
using AkkaHa.Devices.Tests.Storage;
using AkkaHa.TestSupport;

namespace AkkaHa.Devices.Tests.Drivers.Commands;

/// <content>How a guest is found again: by its record, or by a search.</content>
public sealed partial class CommandHypervisorTests
{
    [Fact]
    public async Task A_later_daemon_finds_the_guest_by_its_record()
    {
        await StartAsync();
        await _hypervisor.DisposeAsync();
        _hypervisor = Make(new ExecCommands([_folder["guest"]]));

        Assert.Equal(Real.Token(5), Assert.Single(await _hypervisor.ListAsync()).Token);
        Assert.Contains(
            "a different UUID",
            (await _hypervisor.SpawnPausedAsync(Definition with { Uuid = Guid.Empty }, Real.Token(6))).Detail,
            StringComparison.Ordinal);
        Assert.Equal(StopVerdict.Stopped, (await _hypervisor.StopAsync(Id, Real.Patience)).Verdict);
    }

    [Fact]
    public async Task A_guest_is_queried_and_stopped_by_its_original_command_even_after_a_settings_change()
    {
        await StartAsync();
        await _hypervisor.DisposeAsync();
        // The same script in another directory does not know the guest.
        Directory.CreateDirectory(_folder["new"]);
        File.Copy(_folder["guest"], Path.Combine(_folder["new"], "guest"));
        _hypervisor = Make(new ExecCommands([Path.Combine(_folder["new"], "guest")]));

        Assert.Equal(RunState.Running, Assert.Single(await _hypervisor.ListAsync()).State);
        Assert.Equal(StartVerdict.AlreadyRunning, (await _hypervisor.SpawnPausedAsync(Definition, Real.Token(6))).Verdict);
        Assert.Equal(StopVerdict.Stopped, (await _hypervisor.StopAsync(Id, Real.Patience)).Verdict);

        await StartAsync();
        Assert.True(File.Exists(Path.Combine(_folder["new"], "vm-101.pid")), "its next start goes by the new settings");
    }

    [Fact]
    public async Task A_guest_that_exited_while_no_daemon_ran_leaves_no_stale_record()
    {
        await StartAsync();
        await _hypervisor.DisposeAsync();
        await Real.RunAsync("kill", "-9", File.ReadAllText(_folder["vm-101.pid"]).Trim());
        _hypervisor = Make(new ExecCommands([_folder["guest"]]));

        await Real.EventuallyAsync(
            async () => (await _hypervisor.ListAsync()).Count > 0 || File.Exists(_folder["run/vm-101.guest.json"]), isThere => !isThere, "the end of the guest and its record");
    }

    [Fact]
    public async Task A_guest_with_only_a_record_left_is_not_reported_as_killed_at_lease_expiry()
    {
        await StartAsync();
        await _hypervisor.DisposeAsync();
        await Real.RunAsync("kill", "-9", File.ReadAllText(_folder["vm-101.pid"]).Trim());
        await Real.EventuallyAsync(() => Real.Tools.RunAsync(new ToolCommand(_folder["guest"], ["status", "vm-101"], Real.Patience)), status => status.Exit.Code == 3, "the end of the guest");
        _hypervisor = Make(new ExecCommands([_folder["guest"]]));

        var closed = await new VmHost(_hypervisor, Real.Time).CloseGateAsync("lease ended", Real.Patience);

        Assert.True(closed.AllDead);
        Assert.Empty(closed.Killed);
    }

    [Fact]
    public async Task A_later_daemon_finds_the_guest_though_its_run_directory_was_emptied()
    {
        await StartAsync();
        await _hypervisor.DisposeAsync();
        Directory.Delete(_folder["run"], recursive: true);
        _hypervisor = Make(new ExecCommands([_folder["guest"]]));

        Assert.Equal(Real.Token(5), Assert.Single(await _hypervisor.ListAsync()).Token);
        Assert.True(File.Exists(_folder["run/vm-101.guest.json"]), "the record is not written again");
        Assert.Equal(StopVerdict.Stopped, (await _hypervisor.StopAsync(Id, Real.Patience)).Verdict);
        await Real.EventuallyAsync(() => File.Exists(_folder["boot/vm-101.guest.json"]), there => !there, "the end of the copy");
    }

    [Fact]
    public async Task While_the_data_directory_hangs_guests_are_reported_and_killed_but_not_started_until_it_recovers()
    {
        await using var disk = await HangingFolder.StartAsync(_folder);
        await _hypervisor.DisposeAsync();
        _hypervisor = new CommandHypervisor(
            new ExecCommands([_folder["guest"]]), new CommandSettings(_folder["run"]) { SecondDirectory = Path.Combine(disk.Path, "boot") }, Real.Tools, Real.Time);
        await StartAsync();
        Assert.True(GuestRecords.HasAny(_folder["hanging/boot"]));
        disk.Hang(true);

        var starting = InTime(() => _hypervisor.SpawnPausedAsync(Definition with { Id = ResourceId.Vm(102) }, Real.Token(6)));
        await disk.HeldAsync();

        Assert.Equal(RunState.Running, Assert.Single(await InTime(() => _hypervisor.ListAsync())).State);
        Assert.Equal(StopVerdict.Killed, (await InTime(() => _hypervisor.KillAsync(Id))).Verdict);
        Assert.Equal((StartVerdict.Unreachable, null), ((await starting).Verdict, (await starting).Guest));
        Assert.False(GuestRecords.HasAny(_folder["run"]));
        disk.Hang(false);
        await Real.EventuallyAsync(() => GuestRecords.HasAny(_folder["hanging/boot"]), any => !any, "the end of the copies");

        // A call may hang before it returns its task.
        static Task<T> InTime<T>(Func<Task<T>> call) => Task.Run(call).WaitAsync(Real.Patience);
    }

    [Fact]
    public async Task A_daemon_remembers_its_guests_though_every_record_is_lost()
    {
        await StartAsync();
        Directories.DeleteInUse(_folder["run"]);
        Directories.DeleteInUse(_folder["boot"]);

        Assert.Equal(RunState.Running, Assert.Single(await _hypervisor.ListAsync()).State);
        await Real.EventuallyAsync(() => File.Exists(_folder["boot/vm-101.guest.json"]), there => there, "a new copy of the record");
        Assert.Equal(StopVerdict.Stopped, (await _hypervisor.StopAsync(Id, Real.Patience)).Verdict);
    }

    [Fact]
    public async Task A_guest_without_any_record_is_found_by_a_search()
    {
        await StartAsync();
        await _hypervisor.DisposeAsync();
        Directory.Delete(_folder["run"], recursive: true);
        Directory.Delete(_folder["boot"], recursive: true);
        _hypervisor = Make(new ExecCommands([_folder["guest"]]));
        Assert.Empty(await _hypervisor.ListAsync());
        _folder.Write("wrong", "");

        Assert.Equal(RunState.Running, (await _hypervisor.SearchAsync(Definition, isPlaced: true))!.State);
        Assert.Single(await _hypervisor.ListAsync());
        Assert.Equal(StopVerdict.Stopped, (await _hypervisor.StopAsync(Id, Real.Patience)).Verdict);
        Assert.Null(await _hypervisor.SearchAsync(Definition, isPlaced: true));
    }

    [Fact]
    public async Task A_search_finds_a_manually_started_guest_and_a_node_without_the_command_runs_none()
    {
        Assert.Null(await _hypervisor.SearchAsync(Definition, isPlaced: false));
        await Real.RunAsync(_folder["guest"], "start", "vm-101");
        Assert.Empty(await _hypervisor.ListAsync());

        await using var without = Make(new ExecCommands(["/no/such/command"]));
        Assert.Null(await without.SearchAsync(Definition, isPlaced: false));
        _folder.Write("mute", "");
        await Assert.ThrowsAsync<IOException>(() => _hypervisor.SearchAsync(Definition, isPlaced: false));
        File.Delete(_folder["mute"]);
        Assert.Equal(RunState.Running, (await _hypervisor.SearchAsync(Definition, isPlaced: false))!.State);
        Assert.Equal(StopVerdict.Stopped, (await _hypervisor.StopAsync(Id, Real.Patience)).Verdict);
    }

    [Fact]
    public async Task A_found_guest_is_queried_by_the_command_that_found_it_even_after_a_settings_change()
    {
        await Real.RunAsync(_folder["guest"], "start", "vm-101");
        Assert.NotNull(await _hypervisor.SearchAsync(Definition, isPlaced: false));
        await _hypervisor.DisposeAsync();
        Directory.CreateDirectory(_folder["new"]);
        File.Copy(_folder["guest"], Path.Combine(_folder["new"], "guest"));
        _hypervisor = Make(new ExecCommands([Path.Combine(_folder["new"], "guest")]));

        Assert.Equal(RunState.Running, (await _hypervisor.SearchAsync(Definition, isPlaced: false))!.State);
        Assert.Equal(StopVerdict.Stopped, (await _hypervisor.StopAsync(Id, Real.Patience)).Verdict);
    }

    [Fact]
    public async Task A_found_guest_is_reported_even_if_its_record_cannot_be_written()
    {
        // A file blocks the creation of the directory.
        foreach (var folder in new[] { "run", "boot" })
            _folder.Write(folder, "");
        await Real.RunAsync(_folder["guest"], "start", "vm-101");

        Assert.Equal(RunState.Running, (await _hypervisor.SearchAsync(Definition, isPlaced: false))!.State);
        Assert.Single(await _hypervisor.ListAsync());
        foreach (var folder in new[] { "run", "boot" })
            File.Delete(_folder[folder]);
        Assert.Single(await _hypervisor.ListAsync());
        await Real.EventuallyAsync(() => File.Exists(_folder["boot/vm-101.guest.json"]), there => there, "the copy of the record");
    }

    [Fact]
    public async Task A_host_queries_every_HA_guest_when_it_must_know_whether_any_runs()
    {
        await using var host = new VmHost(_hypervisor, Real.Time);
        // Other tests run guests of the same name.
        host.Know([new GuestTraits(Id, Guid.NewGuid(), [_folder["d.raw"]])]);
        Assert.Empty(await host.FindStrangersAsync());
        await Real.RunAsync(_folder["guest"], "start", "vm-101");
        Assert.Empty(await host.ListAsync());

        _folder.Write("mute", "");
        Assert.Contains("vm:101", (await Assert.ThrowsAsync<IOException>(() => host.FindStrangersAsync())).Message, StringComparison.Ordinal);
        File.Delete(_folder["mute"]);
        Assert.Equal(Id, Assert.Single(await host.FindStrangersAsync()).Id);
        Assert.Single(await host.ListAsync());
        Assert.True((await host.CloseGateAsync("the test is over", Real.Patience)).AllDead);
    }

    [Fact]
    public async Task A_host_names_the_guest_that_runs_on_the_disk_of_another_though_the_log_lacks_it()
    {
        await using var host = new VmHost(_hypervisor, Real.Time);
        var running = Definition with { Disks = [new VmDisk(_folder["d.raw"])] };
        var other = new VmDefinition(ResourceId.Vm(9102), Guid.NewGuid(), running.Disks);
        Assert.True((await _hypervisor.SpawnPausedAsync(running, Real.Token(1))).Runs);
        Assert.True((await _hypervisor.ContinueAsync(Id)).Runs);

        Assert.Equal(Id, (await host.SearchAsync(other, isPlaced: false))?.Id);
        Assert.Null(await host.SearchAsync(other with { Disks = [new VmDisk(_folder["e.raw"])] }, isPlaced: false));
    }
}
