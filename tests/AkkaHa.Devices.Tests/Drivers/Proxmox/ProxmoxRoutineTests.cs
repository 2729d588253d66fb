using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Drills;
using AkkaHa.Core.Model.Guests;
using AkkaHa.Devices.Drivers.Proxmox;
using AkkaHa.Devices.Host.Hypervisors;
using AkkaHa.Devices.Host.Rehearsals;
using AkkaHa.Devices.Inventory.Proxmox;

namespace AkkaHa.Devices.Tests.Drivers.Proxmox;

/// <summary>Reboots, bulk actions, renames and replacements in Proxmox, and rehearsals of its guests.</summary>
[Requires("qemu-system-x86_64", "qemu-img", "python3")]
public sealed class ProxmoxRoutineTests : StandInCluster
{
    [Fact]
    public async Task A_reboot_inside_a_container_is_no_exit()
    {
        var reboot = await BeginRebootAsync();
        // Longer than any pause that the driver grants without evidence.
        await Task.Delay(TimeSpan.FromSeconds(3));
        _folder.Write("unit-restarted", "");
        await reboot;

        await Until(async () => await _a.Driver.ListAsync() is [{ State: RunState.Running }]);
        Assert.Equal(0, _a.Exits);
    }

    [Fact]
    public async Task A_container_that_is_killed_during_its_reboot_stays_down()
    {
        var reboot = await BeginRebootAsync();

        Assert.Equal(StopVerdict.Killed, (await _a.Driver.KillAsync(_ct)).Verdict);
        _folder.Write("unit-restarted", "");
        await reboot;

        Assert.Null(new ProxmoxProcesses(_a.Host).Find(_ct));
    }

    [Fact]
    public async Task A_backup_that_unlocks_a_container_right_after_its_shutdown_is_no_exit()
    {
        Assert.True((await _a.Start(StandInNode.Container)).Runs);
        var backup = _a.Pct("quick-backup 200");
        await Until(async () =>
        {
            await _a.Platform.InspectAsync(default);
            return await _a.Driver.ListAsync() is [{ Operation: not null }];
        });
        await Task.Delay(5 * GuestWatcher.PollInterval);

        _folder.Write("shut-down", "");
        await backup;

        Assert.Equal(0, _a.Exits);
    }

    [Fact]
    public async Task A_migration_of_a_bulk_action_is_no_crash()
    {
        await Boot();

        await _a.Qm("migrateall 100 b");

        Assert.Equal(GuestExitReason.MigratedAway, await _a.NextExit());
    }

    [Theory]
    [InlineData("web", "shop")]
    [InlineData("named by an operator", "named by an operator")]
    public async Task A_rename_is_followed_unless_the_resource_has_a_name_of_its_own(string name, string expected)
    {
        await _a.Qm("set 100 --name web");
        var added = await AddAsync(_a) with { Name = name };

        await _a.Qm("set 100 --name shop");

        await Until(async () => (await _a.Platform.ReadAsync(added, false, default))!.Driver!.Platform!.Name == "shop");
        Assert.Equal(expected, (await _a.Platform.ReadAsync(added, false, default))!.Name);
    }

    [Fact]
    public async Task Another_node_judges_a_guest_by_its_current_configuration()
    {
        var added = await AddAsync(_a);
        var bound = added with { Driver = added.Driver! with { BoundBecause = "Its usb0 is a device of one host." } };

        var reviewed = (await ((IDefinitionReview)_b.Platform).ReviewAsync(bound))!.Driver!;

        Assert.Equal((null, "a"), (reviewed.BoundBecause, reviewed.Source?.Value));
    }

    [Theory]
    [InlineData("pc", "Passed")]
    [InlineData("pc-i440fx-99.0", "Failed")]
    public async Task A_paused_copy_tests_the_machine_and_leaves_nothing_behind(string machine, string verdict)
    {
        await _a.Qm($"set 100 --machine {machine}");
        var guest = await AddAsync(_a);
        await Boot();
        var (scratch, boots) = (Directory.CreateDirectory(_folder["s"]).FullName, Written!.Boots);
        var host = new RehearsalHost(new("b"), _b.Driver, _folder["undo"], Real.Tools, TimeProvider.System)
        {
            Settings = () => new(scratch),
            Address = () => "127.0.0.1",
            Tls = () => null,
        };

        var outcome = await host.RunAsync(
            new(1, guest, RehearsalRole.Copy, TimeSpan.Zero), StandInNode.Vm, _ => { }, default);

        Assert.True($"{outcome.Verdict}" == verdict, outcome.Detail);
        Assert.Equal((boots, "a"), (Written!.Boots, Written.Writer));
        Assert.Empty(Directory.GetFileSystemEntries(scratch));
        Assert.False((await Real.Tools.RunAsync(new("pgrep", ["-f", scratch + "/"], StandInNode.Timeout))).Succeeded);
    }

    private static async Task<ResourceDefinition> AddAsync(StandInNode node)
    {
        var guest = (await node.Driver.HandOverAsync(StandInNode.Vm.Uuid, HandOverStep.Hold)).Guest!;
        node.Platform.Know([guest]);
        return guest;
    }

    private async Task<Task> BeginRebootAsync()
    {
        Assert.True((await _a.Start(StandInNode.Container)).Runs);
        var reboot = _a.Pct("reboot-inside 200");
        await Until(async () => await _a.Driver.ListAsync() is [{ Operation.Kind: OperationKind.Task }]);
        return reboot;
    }
}
