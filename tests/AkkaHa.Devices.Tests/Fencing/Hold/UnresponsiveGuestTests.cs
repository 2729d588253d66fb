using AkkaHa.Core.Leases;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Drills.Canary;
using AkkaHa.Devices.Drivers.Qemu;
using AkkaHa.Devices.Fencing.Hold;
using AkkaHa.Devices.Host;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Inventory;
using AkkaHa.Devices.Inventory.Qmp;
using AkkaHa.Devices.Processes;
using AkkaHa.Devices.Tests.Drivers.Qemu;
using AkkaHa.Devices.Tests.Storage;

namespace AkkaHa.Devices.Tests.Fencing.Hold;

/// <summary>A QEMU that waits for its storage answers no query.</summary>
[Requires("qemu-system-x86_64")]
public sealed class UnresponsiveGuestTests : IAsyncLifetime, IDisposable
{
    private static readonly ResourceId Id = ResourceId.Vm(132);
    private static readonly Guid Uuid = Guid.Parse("6a3ff6a5-6f0a-4e4c-b9c1-0d1c3d6e0132");

    private readonly TempFolder _folder = new();
    private QemuHypervisor _hypervisor = null!;

    public Task InitializeAsync()
    {
        var settings = QemuHypervisorTests.Settings(_folder["run"], "pve1");
        _hypervisor = new(settings with { Timeouts = new() { Command = 10 * Real.Patience } }, Real.Tools, Real.Time);
        return Task.CompletedTask;
    }

    public async Task DisposeAsync()
    {
        await _hypervisor.KillAsync(Id);
        await _hypervisor.DisposeAsync();
    }

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task The_end_of_the_lease_kills_it_without_waiting_for_its_answer()
    {
        var (definition, process) = await StartAsync(_folder["d.raw"]);
        await using var host = new VmHost(_hypervisor, Real.Time);
        host.Know([GuestTraits.Of(definition)]);
        await Real.FreezeAsync(process.Id);

        var closed = await host.CloseGateAsync("a test", Real.Patience).WaitAsync(Real.Patience);

        Assert.True(process.HasExited);
        Assert.Equal(["vm-132"], closed.Killed);
    }

    [Fact]
    [Requires("root", "/dev/fuse", "/usr/include/fuse3", "gcc")]
    public async Task Its_death_after_the_pause_of_a_hold_is_a_crash_and_no_migration()
    {
        await using var storage = await HangingFolder.StartAsync(_folder);
        var (_, process) = await StartAsync(Path.Combine(storage.Path, "d.raw"));
        var (exit, paused) = (new TaskCompletionSource<GuestExit>(), new TaskCompletionSource<string>());
        using var watch = _hypervisor.Watch(exited => exit.TrySetResult(exited));
        using var feeder = await QmpClient.ConnectAsync(
            _folder["run/vm-132.ops"], Real.Patience, Real.Time, announced => paused.TrySetResult(announced.Name));
        storage.Hang(true);
        await storage.HeldAsync();
        new HoldFile(_folder["run"]).Write(GuestHold.Begin(null, TimeSpan.Zero) with { Guests = [Id] });
        _ = feeder.ExecuteAsync("stop", null, Real.Patience);
        Assert.Equal("STOP", await paused.Task.WaitAsync(Real.Patience));

        process.Kill();
        storage.Hang(false);

        Assert.Equal(GuestExitReason.Crashed, (await exit.Task.WaitAsync(Real.Patience)).Reason);
    }

    private async Task<(VmDefinition, WatchedProcess)> StartAsync(string disk)
    {
        CanaryDisk.Create(disk);
        var definition = new VmDefinition(Id, Uuid, [new VmDisk(disk) { Bus = DiskBus.Ide }]) { MemoryMib = 16 };
        var spawned = await _hypervisor.SpawnPausedAsync(definition, Real.Token(5));
        Assert.True((await _hypervisor.ContinueAsync(Id)).Runs, spawned.Detail);
        await Real.EventuallyAsync(() => CanaryDisk.Read(disk).State?.Counter, count => count > 2, "its writing");
        return (definition, WatchedProcess.Open(spawned.Guest!.ProcessId)!);
    }
}
