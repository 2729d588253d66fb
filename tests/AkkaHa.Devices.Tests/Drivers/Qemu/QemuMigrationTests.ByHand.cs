using System.Text.Json.Nodes;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Host;
using AkkaHa.Devices.Inventory.Qmp;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Tests.Drivers.Qemu;

/// <content>Migrations ordered manually in QEMU's monitor.</content>
public sealed partial class QemuMigrationTests
{
    [Theory]
    [InlineData("true")]
    [InlineData("false")]
    public async Task A_manually_migrated_guest_whose_source_quits_at_once_is_reported_as_migrated(string hasEvents)
    {
        var source = Node("pve1");
        await StartAsync(source);
        var exit = new TaskCompletionSource<GuestExit>(TaskCreationOptions.RunContinuationsAsynchronously);
        using var watch = source.Watch(told => exit.TrySetResult(told));
        using var monitor = await ByHandAsync("pve1");
        await TellAsync(monitor, "migrate-set-capabilities", $$"""{"capabilities":[{"capability":"events","state":{{hasEvents}} }]}""");

        await TellAsync(monitor, "migrate", $$"""{"uri":"{{await PrepareAsync(Node("pve2"), Definition, "tcp:127.0.0.1:0")}}"}""");
        await Real.EventuallyAsync(() => TellAsync(monitor, "query-status", "{}"), info => info?["status"]?.GetValue<string>() == "postmigrate", "the end of the migration");
        WatchedProcess.Open(monitor.PeerId)!.Signal(LibC.SigTerm);

        Assert.Equal(GuestExitReason.MigratedAway, (await exit.Task.WaitAsync(Real.Patience)).Reason);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_source_killed_at_lease_expiry_is_remembered_as_manually_migrated(bool isDaemonAway)
    {
        var source = Node("pve1");
        await StartAsync(source);
        if (isDaemonAway)
            await source.DisposeAsync();
        using var monitor = await ByHandAsync("pve1");
        await TellAsync(monitor, "migrate", $$"""{"uri":"{{await PrepareAsync(Node("pve2"), Definition, "tcp:127.0.0.1:0")}}"}""");
        await Real.EventuallyAsync(() => TellAsync(monitor, "query-status", "{}"), info => info?["status"]?.GetValue<string>() == "postmigrate", "the end of the migration");
        var host = new VmHost(isDaemonAway ? Node("pve1") : source, Real.Time);

        Assert.True((await host.CloseGateAsync("the lease has ended", Real.Patience)).AllDead);

        Assert.Equal([Id], host.MovedByHand);
    }

    [Fact]
    public async Task A_guest_that_was_paused_before_its_daemon_started_is_also_reported_as_migrated()
    {
        var earlier = Node("pve1");
        await StartAsync(earlier);
        await earlier.DisposeAsync();
        using var monitor = await ByHandAsync("pve1");
        await TellAsync(monitor, "stop", "{}");
        var source = Node("pve1");
        var exit = new TaskCompletionSource<GuestExit>(TaskCreationOptions.RunContinuationsAsynchronously);
        using var watch = source.Watch(told => exit.TrySetResult(told));
        await source.ListAsync();

        await TellAsync(monitor, "migrate", $$"""{"uri":"{{await PrepareAsync(Node("pve2"), Definition, "tcp:127.0.0.1:0")}}"}""");
        await Real.EventuallyAsync(() => TellAsync(monitor, "query-status", "{}"), info => info?["status"]?.GetValue<string>() == "postmigrate", "the end of the migration");
        WatchedProcess.Open(monitor.PeerId)!.Signal(LibC.SigTerm);

        Assert.Equal(GuestExitReason.MigratedAway, (await exit.Task.WaitAsync(Real.Patience)).Reason);
    }

    [Fact]
    public async Task A_manual_migration_is_neither_cancelled_nor_mistaken_for_an_HA_migration()
    {
        var source = Node("pve1");
        await StartAsync(source);
        using var monitor = await ByHandAsync("pve1");
        var address = await PrepareAsync(Node("pve2"), Definition, "tcp:127.0.0.1:0");
        await TellAsync(monitor, "migrate-set-parameters", """{"max-bandwidth":4096}""");
        await TellAsync(monitor, "migrate", $$"""{"uri":"{{address}}"}""");
        var migration = new VmHost(source, Real.Time).Migration!;

        Assert.Equal(MigrationStage.Failed, (await migration.CopyToSwitchOverAsync(Id, address, Limits, _ => { })).Stage);
        await migration.CancelMigrationAsync(Id);

        Assert.Equal(MigrationStage.Copying, (await source.MigrationAsync(Id)).Stage);
        Assert.True((await TellAsync(monitor, "query-migrate", "{}"))?["status"]?.GetValue<string>() is "setup" or "active");
    }

    [Theory]
    [InlineData(true, "pre-switchover")]
    [InlineData(false, "completed")]
    public async Task An_advanced_manual_migration_is_not_mistaken_for_the_ordered_one(bool pauses, string status)
    {
        var source = Node("pve1");
        await StartAsync(source);
        using var monitor = await ByHandAsync("pve1");
        await MigrateByHandAsync(monitor, status, pauses ? ["pause-before-switchover"] : []);

        var sent = await source.CopyToSwitchOverAsync(Id, "unix:" + _folder["elsewhere"], Limits, _ => { });

        Assert.Equal(MigrationStage.Failed, sent.Stage);
    }

    [Fact]
    public async Task A_source_manually_continued_past_switchover_has_departed_even_if_its_destination_is_silent()
    {
        var source = Node("pve1");
        await StartAsync(source);
        using var monitor = await ByHandAsync("pve1");
        await MigrateByHandAsync(monitor, "pre-switchover", "pause-before-switchover", "return-path");
        await Real.FreezeAsync(Assert.Single(await _nodes[^1].ListAsync()).ProcessId);

        await TellAsync(monitor, "migrate-continue", """{"state":"pre-switchover"}""");

        await Real.EventuallyAsync(() => source.ListAsync(), guests => guests[0].Standstill == Standstill.Leaving, "the source that is leaving");
        Assert.True((await source.KillAsync(Id)).WasLeaving);
    }

    private async Task MigrateByHandAsync(QmpClient monitor, string untilStatus, params string[] capabilities)
    {
        foreach (var capability in capabilities)
            await TellAsync(monitor, "migrate-set-capabilities", $$"""{"capabilities":[{"capability":"{{capability}}","state":true}]}""");
        await TellAsync(monitor, "migrate", $$"""{"uri":"{{await PrepareAsync(Node("pve2"), Definition, "tcp:127.0.0.1:0")}}"}""");
        await Real.EventuallyAsync(() => TellAsync(monitor, "query-migrate", "{}"), info => info?["status"]?.GetValue<string>() == untilStatus, untilStatus);
    }

    [Fact]
    public async Task A_guest_manually_moved_by_post_copy_does_not_resume_at_the_source()
    {
        var (source, target) = (Node("pve1"), Node("pve2"));
        await StartAsync(source);
        var arguments = File.ReadAllText($"/proc/{(await source.ListAsync())[0].ProcessId}/cmdline").TrimEnd('\0').Replace(_folder["pve1"], _folder["pve2"]).Split('\0');
        using var copy = ChildProcess.Start(new ChildOptions(arguments[0], [.. arguments[1..], "-incoming", "defer"]));
        await Real.EventuallyAsync(() => target.ListAsync(), guests => guests is [{ State: RunState.Incoming }], "the copy");
        using var here = await ByHandAsync("pve1");
        using var there = await ByHandAsync("pve2");
        var uri = $$"""{"uri":"unix:{{_folder["post-copy"]}}"}""";
        foreach (var qemu in new[] { there, here })
            await TellAsync(qemu, "migrate-set-capabilities", """{"capabilities":[{"capability":"postcopy-ram","state":true}]}""");
        await TellAsync(here, "migrate-set-parameters", """{"max-bandwidth":65536,"max-postcopy-bandwidth":4096}""");
        await TellAsync(there, "migrate-incoming", uri);
        await TellAsync(here, "migrate", uri);
        await Real.EventuallyAsync(() => TellAsync(here, "query-migrate", "{}"), info => info?["status"]?.GetValue<string>() == "active", "the copying");
        await TellAsync(here, "migrate-start-postcopy", "{}");
        await Real.EventuallyAsync(() => TellAsync(here, "query-migrate", "{}"), info => info?["status"]?.GetValue<string>() == "postcopy-active", "the post-copy");

        Assert.Equal(MigrationStage.Unknown, (await source.MigrationAsync(Id)).Stage);
        Assert.Equal(MigrationStage.Unknown, (await source.CancelMigrationAsync(Id)).Stage);
        Assert.Equal(RunState.Paused, Assert.Single(await source.ListAsync()).State);
        Assert.NotNull(await source.ResetAsync(Id));
        Assert.True((await source.KillAsync(Id)).WasLeaving);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_guest_that_writes_an_overlay_since_a_live_snapshot_is_not_sent_to_a_copy_with_its_base_image(bool isByNodeName)
    {
        var (source, target) = (Node("pve1"), Node("pve2"));
        await StartAsync(source);
        using (var monitor = await ByHandAsync("pve1"))
        {
            if (isByNodeName)
            {
                await Real.RunAsync("qemu-img", "create", "-f", "qcow2", _folder["over.qcow2"], $"{new FileInfo(_folder["d.raw"]).Length}");
                await TellAsync(monitor, "blockdev-add", $$"""{"node-name":"over","driver":"qcow2","backing":null,"file":{"driver":"file","filename":"{{_folder["over.qcow2"]}}"} }""");
                await TellAsync(monitor, "blockdev-snapshot", """{"node":"disk0","overlay":"over"}""");
            }
            else
            {
                await TellAsync(monitor, "blockdev-snapshot-sync", $$"""{"device":"disk0","snapshot-file":"{{_folder["over.qcow2"]}}"}""");
            }
        }

        var sent = await source.CopyToSwitchOverAsync(Id, await PrepareAsync(target, Definition, "tcp:127.0.0.1:0"), Limits, _ => { });

        Assert.Equal(MigrationStage.Failed, sent.Stage);
        Assert.Contains(
            $"it writes to {_folder["over.qcow2"]}, which it was not started with",
            sent.Detail,
            StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_guest_that_switches_files_during_the_copy_keeps_running_at_the_source()
    {
        var (source, target) = (Node("pve1"), Node("pve2"));
        await StartAsync(source);
        using var monitor = await ByHandAsync("pve1");
        var isCopying = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var sending = source.CopyToSwitchOverAsync(Id, await PrepareAsync(target, Definition, "tcp:127.0.0.1:0"), Crawl, _ => isCopying.TrySetResult());
        await isCopying.Task.WaitAsync(Real.Patience);

        await TellAsync(monitor, "blockdev-snapshot-sync", $$"""{"device":"disk0","snapshot-file":"{{_folder["over.qcow2"]}}"}""");
        await TellAsync(monitor, "migrate-set-parameters", """{"max-bandwidth":1073741824}""");

        Assert.Contains(
            $"it started writing to {_folder["over.qcow2"]} during the migration",
            (await sending).Detail,
            StringComparison.Ordinal);
        await Real.EventuallyAsync(() => source.ListAsync(), guests => guests is [{ State: RunState.Running }], "the guest that runs on");
    }

    private Task<QmpClient> ByHandAsync(string node) => QmpClient.ConnectAsync(_folder[node + "/vm-101.ops"], Real.Patience, Real.Time, _ => { }, CancellationToken.None);

    private static Task<JsonNode?> TellAsync(QmpClient qemu, string command, string arguments) =>
        qemu.ExecuteAsync(command, JsonNode.Parse(arguments)!.AsObject(), Real.Patience, CancellationToken.None);
}
