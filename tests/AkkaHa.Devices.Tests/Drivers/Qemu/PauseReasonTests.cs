using System.Globalization;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Drills.Canary;
using AkkaHa.Devices.Drivers.Qemu;
using AkkaHa.Devices.Host;
using AkkaHa.Devices.Host.Hypervisors;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Inventory.Qmp;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Tests.Host.Hypervisors;
using AkkaHa.TestSupport;

namespace AkkaHa.Devices.Tests.Drivers.Qemu;

/// <summary>Paused guests of a real QEMU, and the pause reasons that are reported.</summary>
[Requires("qemu-system-x86_64", "qemu-nbd")]
public sealed class PauseReasonTests : IAsyncLifetime
{
    // Each is the start of a boot sector: write a value to a port, then halt forever.
    private static readonly byte[] Panics = [0xBA, 0x05, 0x05, 0xB0, 0x01, 0xEE, 0xF4, 0xEB, 0xFD];
    private static readonly byte[] SuspendsItself = [0xBA, 0x04, 0x06, 0xB8, 0x00, 0x24, 0xEF, 0xF4, 0xEB, 0xFD];

    private static readonly ResourceId Id = ResourceId.Vm(101);

    private readonly TempFolder _folder = new();
    private QemuHypervisor _hypervisor = null!;

    public Task InitializeAsync()
    {
        _hypervisor = new QemuHypervisor(QemuHypervisorTests.Settings(_folder["run"], "pve1"), Real.Tools, Real.Time);
        return Task.CompletedTask;
    }

    public async Task DisposeAsync()
    {
        await _hypervisor.KillAsync(Id);
        await _hypervisor.DisposeAsync();
        _folder.Dispose();
    }

    [Fact]
    public async Task A_manual_pause_is_reported()
    {
        CanaryDisk.Create(_folder["d.raw"]);
        await RunAsync(new VmDisk(_folder["d.raw"]) { Bus = DiskBus.Ide });
        using var byHand = await QmpClient.ConnectAsync(_folder["run/vm-101.ops"], Real.Patience, Real.Time, _ => { }, CancellationToken.None);
        await byHand.ExecuteAsync("stop", null, Real.Patience, CancellationToken.None);

        await StandsAsync(RunState.Paused, Standstill.Paused);
        await _hypervisor.RetryIoAsync(Id, default);
        Assert.Equal(Standstill.Paused, Assert.Single(await _hypervisor.ListAsync()).Standstill);

        await byHand.ExecuteAsync("cont", null, Real.Patience, CancellationToken.None);
        await StandsAsync(RunState.Running, Standstill.None);
    }

    [Fact]
    public async Task A_suspend_to_RAM_is_reported()
    {
        await RunAsync(Boots(SuspendsItself));

        await StandsAsync(RunState.Paused, Standstill.Asleep);
    }

    [Fact]
    [Requires("root")]
    public async Task A_guest_paused_by_a_full_storage_resumes_only_with_a_lease()
    {
        CanaryDisk.Create(_folder["d.raw"]);
        await using var disk = await FullDisk.CreateAsync(_folder["d.raw"]);
        await RunAsync(new VmDisk(_folder["d.raw"]) { Bus = DiskBus.Ide });
        await StandsAsync(RunState.Paused, Standstill.DiskError);
        var host = new VmHost(_hypervisor, Real.Time);
        disk.MakeRoom();

        await ((IDiskErrorRecovery)host).RetryIoAsync(Id, default);
        Assert.Equal(Standstill.DiskError, Assert.Single(await _hypervisor.ListAsync()).Standstill);
        host.OpenGate(TimeSpan.MaxValue);
        await ((IDiskErrorRecovery)host).RetryIoAsync(Id, default);

        await StandsAsync(RunState.Running, Standstill.None);
    }

    [Fact]
    public async Task A_disk_error_is_reported()
    {
        CanaryDisk.Create(_folder["d.raw"]);
        var port = Ports.Free();
        using var server = ChildProcess.Start(new ChildOptions("qemu-nbd", ["--persistent", "--format=raw", "--export-name=disk", "--bind=127.0.0.1", "--port=" + port, _folder["d.raw"]]));
        var disk = new VmDisk(string.Create(CultureInfo.InvariantCulture, $"nbd://127.0.0.1:{port}/disk")) { Bus = DiskBus.Ide, Options = "werror=stop,rerror=stop" };
        await Real.EventuallyAsync(() => _hypervisor.SpawnPausedAsync(Guest(disk), Real.Token(1)), spawned => spawned.Runs, "the disk's server");
        Assert.True((await _hypervisor.ContinueAsync(Id)).Runs);

        server.Process.Kill();

        await StandsAsync(RunState.Paused, Standstill.DiskError);
    }

    [Fact]
    public async Task A_guest_that_panics_is_killed_and_the_panic_is_reported()
    {
        var ended = new TaskCompletionSource<GuestExit>();
        using var watch = _hypervisor.Watch(ended.SetResult);

        await RunAsync(Boots(Panics), "-device", "pvpanic");

        var exit = await ended.Task.WaitAsync(Real.Patience, Real.Time);
        Assert.Equal(GuestExitReason.Panicked, exit.Reason);
        Assert.EndsWith("the guest's kernel panicked.", exit.Detail, StringComparison.Ordinal);
    }

    private static VmDefinition Guest(VmDisk disk) => new(Id, Guid.Parse("6a3ff6a5-6f0a-4e4c-b9c1-0d1c3d6e0101"), [disk]) { MemoryMib = 16 };

    private VmDisk Boots(byte[] code)
    {
        var sector = new byte[1024 * 1024];
        code.CopyTo(sector, 0);
        (sector[510], sector[511]) = (0x55, 0xAA);
        File.WriteAllBytes(_folder["boot"], sector);
        return new VmDisk(_folder["boot"]) { Bus = DiskBus.Ide };
    }

    private async Task RunAsync(VmDisk disk, params string[] arguments)
    {
        var spawned = await _hypervisor.SpawnPausedAsync(Guest(disk) with { ExtraArguments = arguments }, Real.Token(1));
        Assert.True(spawned.Runs, spawned.Detail);
        Assert.True((await _hypervisor.ContinueAsync(Id)).Runs);
    }

    private Task StandsAsync(RunState state, Standstill standstill) => Real.EventuallyAsync(
        () => _hypervisor.ListAsync(), guests => guests is [var guest] && (guest.State, guest.Standstill) == (state, standstill), $"{state} for {standstill}");
}
