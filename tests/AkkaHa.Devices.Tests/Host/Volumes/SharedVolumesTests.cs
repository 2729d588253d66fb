using System.Collections.Concurrent;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Host;
using AkkaHa.Devices.Host.Volumes;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Inventory;
using AkkaHa.Devices.Processes;
using AkkaHa.Devices.Storage;
using AkkaHa.Devices.Tests.Host.Hypervisors;

namespace AkkaHa.Devices.Tests.Host.Volumes;

/// <summary>
/// Volumes of a shared group. Few test machines have a device mapper, so the answers are recorded from LVM 2.03.16.
/// </summary>
[Trait("Tier", "Quick")]
public sealed class SharedVolumesTests
{
    private const string Volume = "/dev/akvg/vm-100-disk-0";
    private static readonly VmDefinition Guest = new(ResourceId.Vm(100), Guid.Parse("6a3ff6a5-6f0a-4e4c-b9c1-0d1c3d6e0100"), [new VmDisk(Volume), new VmDisk("/mnt/vm/100.raw")]);

    private static readonly StorageDefinition San = StorageDefinition.Create("san", StorageType.Lvm, "/dev/akvg", true);

    private readonly Lvm _lvm = new();
    private readonly SharedVolumes _volumes;

    public SharedVolumesTests() => _volumes = new SharedVolumes(
        [San, StorageDefinition.Create("own", StorageType.Lvm, "/dev/local")], _lvm);

    [Fact]
    public async Task A_volume_is_activated_before_the_start_and_deactivated_after_the_exit()
    {
        var hypervisor = new RecordingHypervisor();
        await using var host = new VmHost(hypervisor, Real.Time, volumes: _volumes);
        Assert.True(host.OpenGate(TimeSpan.MaxValue));
        _lvm.OnChange = change => hypervisor.Calls.Enqueue(change);

        Assert.True((await host.StartAsync(Guest, Real.Token(1))).Runs);
        Assert.Equal([$"sy {Volume}", "spawn vm:100", "continue vm:100"], hypervisor.Calls);
        await host.KillAsync(Guest.Id);

        await Real.EventuallyAsync(() => hypervisor.Calls.LastOrDefault(), call => call == $"n {Volume}", "the release");
    }

    [Fact]
    public async Task A_failed_activation_refuses_the_start_with_its_cause()
    {
        _lvm.Problem = "  Failed to find logical volume \"akvg/vm-100-disk-0\"\n";
        var hypervisor = new RecordingHypervisor();
        await using var host = new VmHost(hypervisor, Real.Time, volumes: _volumes);
        Assert.True(host.OpenGate(TimeSpan.MaxValue));

        var outcome = await host.StartAsync(Guest, Real.Token(1));

        Assert.Equal((StartVerdict.DiskMissing, null), (outcome.Verdict, outcome.Guest));
        Assert.EndsWith("cannot be activated here: Failed to find logical volume \"akvg/vm-100-disk-0\"", outcome.Detail, StringComparison.Ordinal);
        Assert.Empty(hypervisor.Calls);
    }

    [Fact]
    public async Task A_late_exit_report_does_not_deactivate_the_volume_of_a_new_start()
    {
        Assert.Null(await _volumes.ActivateAsync(Guest));
        await _volumes.EndedAsync(Guest.Id);
        await _volumes.StartedAsync(Guest.Id, mayLive: true);
        Assert.Equal([$"sy {Volume}"], _lvm.Changes);

        _lvm.Problem = "  Logical volume akvg/vm-100-disk-0 in use.\n";
        await _volumes.EndedAsync(Guest.Id);
        Assert.Equal([$"sy {Volume}", $"n {Volume}"], _lvm.Changes);
    }

    [Fact]
    public async Task A_volume_that_an_earlier_daemon_has_activated_is_deactivated()
    {
        var directory = Directory.CreateTempSubdirectory();
        await new SharedVolumes([San], _lvm) { Activated = new(directory.FullName) }.ActivateAsync(Guest);
        var next = new SharedVolumes([San], _lvm) { Activated = new(directory.FullName) };
        next.Know([new GuestTraits(Guest.Id, Guest.Uuid, [Volume, "/dev/local/other", "/mnt/vm/100.raw"])]);

        await next.EndedAsync(Guest.Id);

        Assert.Equal([$"sy {Volume}", $"n {Volume}"], _lvm.Changes);
        // This fails if a record is left.
        directory.Delete();
    }

    [Fact]
    public async Task An_active_volume_is_refreshed_and_stays_active()
    {
        var volumes = new SharedVolumes([San], _lvm) { IsActive = _ => true };

        Assert.Null(await volumes.ActivateAsync(Guest));
        await volumes.StartedAsync(Guest.Id, mayLive: false);

        Assert.Equal([$"sy {Volume}", $"--refresh {Volume}"], _lvm.Changes);
    }

    [Fact]
    public async Task A_start_at_the_guard_gets_the_current_volumes_and_keeps_them()
    {
        var volumes = new SharedVolumes([San], _lvm) { IsStartPending = _ => true };
        volumes.Know([new GuestTraits(Guest.Id, Guest.Uuid, ["/dev/akvg/former"])]);
        volumes.Know([GuestTraits.Of(Guest)]);

        Assert.Null(await volumes.ActivatePermittedAsync(Guest.Id, CancellationToken.None));
        await volumes.EndedAsync(Guest.Id);

        Assert.Equal([$"sy {Volume}"], _lvm.Changes);
    }

    [Theory]
    [InlineData("/dev/my-vg/web", true)]
    [InlineData("/dev/mapper/my--vg-web--1", true)]
    [InlineData("/dev/mapper/my--vg--2-web", false)]
    [InlineData("/dev/my-vg2/web", false)]
    public void A_group_holds_its_volumes_under_both_names(string disk, bool isHeld) =>
        Assert.Equal(isHeld, (San with { Path = "/dev/my-vg" }).Holds(disk));

    private sealed class Lvm : IToolRunner
    {
        public ConcurrentQueue<string> Changes { get; } = new();

        public Action<string>? OnChange { get; set; }

        public string? Problem { get; set; }

        public Task<ToolResult> RunAsync(ToolCommand command, CancellationToken cancellationToken = default)
        {
            if (command.Program != "lvchange")
                return Task.FromResult(new ToolResult(new ProcessExit(0, null), false, "", "", TimeSpan.Zero));
            var change = string.Join(' ', command.Arguments.TakeLast(2));
            Changes.Enqueue(change);
            OnChange?.Invoke(change);
            return Task.FromResult(new ToolResult(new ProcessExit(Problem is null ? 0 : 5, null), false, "", Problem ?? "", TimeSpan.Zero));
        }
    }
}
