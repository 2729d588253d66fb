using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Guests;
using AkkaHa.Core.State;
using AkkaHa.Core.State.Nodes;
using AkkaHa.Devices.Drivers.Proxmox;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Inventory.Proxmox;

namespace AkkaHa.Devices.Tests.Drivers.Proxmox;

/// <summary>An administrator's ordinary work in Proxmox, and what the driver does meanwhile.</summary>
[Requires("qemu-system-x86_64", "python3")]
public sealed class ProxmoxPlatformTests : StandInCluster
{
    private const string Guard = "local:snippets/akkaha-guard";

    [Fact]
    public async Task A_fence_its_failover_and_a_refusal_become_tasks_in_one_call()
    {
        var writer = new TaskWriter(new(_b.Host, Real.Tools, TimeProvider.System)) { QuietTime = TimeSpan.Zero };
        writer.Add(new(InterventionKind.Fence, null, new("a"), "off"), page: null);
        writer.Add(new(InterventionKind.Failover, _vm, new("b"), "moved"), "https://b/");
        writer.Add(new(InterventionKind.Request, _vm, new("b"), "dropped") { IsFailure = true }, page: null);
        using var stop = new CancellationTokenSource();

        _ = writer.RunAsync(stop.Token);
        await Until(() => File.Exists(_folder["written-tasks"]));
        await stop.CancelAsync();

        Assert.Matches(
            "^akkaha-fence\na\n.* off\n.*akkaha events a\n\nakkaha-failover\n100\n.* moved\n.*https://b/#/guest/vm:100"
            + "\n\nakkaha-request\n100\n.* dropped\n.*\ndropped$",
            await File.ReadAllTextAsync(_folder["written-tasks"]));
    }

    [Fact]
    public async Task A_stopped_guest_is_fetched_from_a_node_that_is_proven_off_unless_it_would_lose_writes()
    {
        await Fail("a", HostState.Unproven);
        // This also renews the driver's view.
        Assert.Empty(await _b.Driver.FindAsync(new HashSet<Guid>()));
        await _b.Platform.FetchAsync(_vm, default);
        Assert.Equal("a", Config(_vm).Node);

        await Fail("a", HostState.Off);
        await _b.Platform.FetchAsync(_ct, default);
        await _b.Platform.FetchAsync(_vm, default);

        await Until(() => Config(_vm).Node == "b");
        Assert.Equal("a", Config(_ct).Node);
    }

    [Fact]
    public async Task Under_the_HA_of_Proxmox_a_replica_is_accepted_and_an_ignored_guest_is_not_added_automatically()
    {
        _folder.Write("a/etc/pve/ha/resources.cfg", "vm: 100\n\tstate ignored\n");
        new HaLocks(_a.Host).PinManager();

        var found = (await _a.Driver.FindAsync(new HashSet<Guid>())).ToDictionary(guest => guest.Definition.Id);
        var before = found[_ct].Definition with { Driver = found[_ct].Definition.Driver! with { Content = "" } };

        Assert.Contains("ignored", found[_vm].Exemption, StringComparison.Ordinal);
        Assert.True(await _a.Platform.ReadAsync(before, false, default) is { Driver.AcceptsDataLoss: true });
    }

    [Fact]
    public async Task A_running_container_counts_as_unmanaged_unless_HA_has_it()
    {
        Assert.True((await _a.Start(StandInNode.Container)).Runs);
        Assert.Empty(_a.Driver.Unlisted([]));

        _a.Driver.Know([]);

        Assert.Equal(512, Assert.Single(_a.Driver.Unlisted([])).MemoryMib);
        Assert.Empty(_b.Driver.Unlisted([]));
    }

    [Fact]
    public async Task A_mounted_container_keeps_its_lock_and_its_node_until_it_is_unmounted()
    {
        var container = StandInNode.Container;
        _folder.Write("snapshots", "tank/subvol-200-disk-0@__replicate_200-0_1700000000__\n");
        await _a.Pct("mount 200");

        Assert.Contains("pct unmount 200", (await _a.Search(container))!.Name, StringComparison.Ordinal);
        foreach (var outcome in new[] { await _a.Start(container), await _b.Start(container) })
        {
            Assert.Equal(StartVerdict.Waiting, outcome.Verdict);
            Assert.Contains("'mounted'", outcome.Detail, StringComparison.Ordinal);
        }

        await _a.Platform.ObserveAsync(_ct, RequestedState.Started, default);
        Assert.Equal(("a", "mounted"), (Config(_ct).Node, Config(_ct).Lock));
        await _a.Pct("unmount 200");
        Assert.True((await _a.Start(container)).Runs);
    }

    [Fact]
    public async Task A_guest_that_is_being_cloned_starts_nowhere_and_the_clone_loses_the_guard()
    {
        await _a.Qm($"set 100 --hookscript {Guard}");
        var held = await _a.Driver.HandOverAsync(StandInNode.Vm.Uuid, HandOverStep.Hold);
        _a.Platform.Know([held.Guest!]);
        var clone = _a.Qm("clone 100 101");
        await Until(() => File.Exists(_folder["cloning"]));

        Assert.NotNull((await _a.Search(StandInNode.Vm))!.Operation);
        Assert.Equal(StartVerdict.Waiting, (await _a.Start()).Verdict);
        Assert.Equal(StartVerdict.Waiting, (await _b.Start()).Verdict);
        Assert.Equal(StartVerdict.Waiting, (await _b.Start()).Verdict);
        Assert.Single(ProxmoxTask.All(_a.Host), task => task.IsMigration);
        Assert.Equal("a", Config(_vm).Node);
        Assert.Null(Written);

        _folder.Write("clone-done", "");
        await clone;
        Assert.Equal(Guard, Config(ResourceId.Vm(101)).Hookscript);
        await _a.Platform.ReleaseAsync([], default);
        Assert.Equal((Guard, null), (Config(_vm).Hookscript, Config(ResourceId.Vm(101)).Hookscript));
        await Boot();
    }

    [Fact]
    public async Task A_configuration_leaves_a_living_node_through_a_migration()
    {
        await Boot(_b, "b");

        Assert.Contains(ProxmoxTask.All(_a.Host), task => task is { Type: "qmigrate", IsOk: true });
        var environment = await File.ReadAllTextAsync($"/proc/{new ProxmoxProcesses(_b.Host).Find(_vm)!.Id}/environ");
        // Python sets LC_CTYPE.
        Assert.Equal(
            ["PATH"], environment.TrimEnd('\0').Split('\0').Select(each => each.Split('=')[0]).Except(["LC_CTYPE"]));
    }

    [Fact]
    public async Task A_node_removes_only_the_locks_of_its_earlier_boot()
    {
        var file = _folder.Write("locked", "lock: backup\n");
        File.SetLastWriteTimeUtc(file, DateTime.UnixEpoch);
        File.Move(file, _a.Host.ConfigOf(_vm, "a"), overwrite: true);
        await _a.Pct("set 200 --lock backup");

        await _a.Platform.ObserveAsync(_vm, RequestedState.Started, default);
        await _a.Platform.ObserveAsync(_ct, RequestedState.Started, default);

        Assert.Equal((null, "backup"), (Config(_vm).Lock, Config(_ct).Lock));
    }

    [Fact]
    public async Task A_node_whose_pmxcfs_never_reached_corosync_reports_that_and_another_node_runs_its_guest()
    {
        await Fail("a", HostState.Member, "no-corosync");

        Assert.Equal(ProxmoxReadiness.NoQuorum, (await _a.Driver.CheckAsync([StandInNode.Vm]))[_vm]);
        Assert.Null(Assert.Single(await _a.Platform.InspectAsync(default)).Guest);
        Assert.Null(await _a.Platform.ObserveAsync(_ct, RequestedState.Stopped, default));
        await Boot(_b, "b");
    }

    [Fact]
    public async Task A_stop_mode_backup_of_a_container_is_no_exit()
    {
        Assert.True((await _a.Start(StandInNode.Container)).Runs);

        await _a.Pct("backup 200");

        Assert.Equal(RunState.Running, Assert.Single(await _a.Driver.ListAsync()).State);
        Assert.Equal(0, _a.Exits);
    }

    [Fact]
    public async Task A_guest_of_a_masked_ha_manager_is_a_problem_with_a_remedy()
    {
        _folder.Write("a/etc/pve/ha/resources.cfg", "vm: 100\n");
        var unit = _folder["a/etc/systemd/system/pve-ha-lrm.service"];
        Assert.Empty(await _a.Platform.InspectAsync(default));

        Directory.CreateDirectory(Path.GetDirectoryName(unit)!);
        File.CreateSymbolicLink(unit, "/dev/null");

        var problem = Assert.Single(await _a.Platform.InspectAsync(default));
        Assert.EndsWith("akkaha proxmox switch-over", problem.Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_template_is_no_guest()
    {
        await _a.Qm("template 100");

        Assert.False((await _a.Platform.ObserveAsync(_vm, RequestedState.Stopped, default))!.Exists);
    }

    [Fact]
    public async Task With_the_guard_off_a_guest_gets_its_own_hookscript_back_and_each_node_needs_that()
    {
        await _a.Qm($"set 100 --hookscript {Guard}+local+own");
        await using var restarted = new StandInNode(_folder.Path, "a", hasGuard: false);
        restarted.Platform.Know([(await _a.Driver.HandOverAsync(StandInNode.Vm.Uuid, HandOverStep.Hold)).Guest!]);

        await restarted.Platform.ReleaseAsync([], default);

        Assert.Equal("local:snippets/own", Config(_vm).Hookscript);
        File.Delete(_folder["b/var/lib/vz/snippets/own"]);
        Assert.Empty(await restarted.Driver.CheckAsync([StandInNode.Vm]));
        Assert.Contains(
            "snippets/own is missing", (await _b.Driver.CheckAsync([StandInNode.Vm]))[_vm], StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("10.0.2.0/24", true, "--migration_network 10.0.2.0/24 --online --with-conntrack-state")]
    [InlineData("127.0.0.1", false, "--migration_network 127.0.0.1/8 --online")]
    public async Task A_migration_has_the_configured_network_and_the_options_of_the_GUI(
        string network, bool hasConntrack, string expected)
    {
        await using var source = new StandInNode(_folder.Path, "a", network: network);
        Directory.CreateDirectory(Path.GetDirectoryName(source.Host.ConntrackHelper)!);
        if (hasConntrack)
            _folder.Write("a/usr/libexec/qemu-server/dbus-vmstate", "");

        await source.Driver.CopyToSwitchOverAsync(_vm, "b", new MigrationLimits(), _ => { });

        Assert.Equal(
            $"b --force {expected} --with-local-disks", await File.ReadAllTextAsync(_folder["migrate-options"]));
    }

    [Fact]
    public async Task The_options_of_a_request_reach_its_live_or_offline_migration_once()
    {
        Directory.CreateDirectory(_b.Host.Etc + "/ha");
        var options = new MigrationOptions(_b.Host, TimeProvider.System);
        void Request(string node) => options.Keep(new("", _vm, new(node), MoveKind.Migrate) { Options = ["skip=1"] });

        Request("b");
        await _a.Driver.CopyToSwitchOverAsync(_vm, "b", new MigrationLimits(), _ => { });
        Assert.Equal("b --force --online --skip --with-local-disks", File.ReadAllText(_folder["migrate-options"]));
        Assert.Empty(options.Take(_vm, "b"));

        await Until(() => ProxmoxView.Read(_a.Host).IsElsewhere(_vm));
        Request("a");
        await Boot();
        Assert.Equal("a --force --skip --with-local-disks", File.ReadAllText(_folder["migrate-options"]));

        Request("b");
        Assert.Empty(options.Take(_vm, "c"));
    }
}
