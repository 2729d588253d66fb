using AkkaHa.Core.Model;
using AkkaHa.Devices.Drivers.Qemu;
using AkkaHa.Devices.Host;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Inventory;
using AkkaHa.Devices.Linux.Host;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Tests.Drivers.Qemu;
using AkkaHa.Devices.Tests.Linux.Network;

namespace AkkaHa.Devices.Tests.Inventory;

/// <summary>
/// No guest process is alive, but a write to its block device is queued in the kernel. The device is a loop device on a
/// frozen file system.
/// </summary>
[Requires("qemu-system-x86_64", "/dev/loop-control")]
public sealed class QueuedWritesTests : IAsyncLifetime
{
    private static readonly ResourceId Id = ResourceId.Vm(4714);
    private static readonly Guid Uuid = Guid.Parse("6a3ff6a5-6f0a-4e4c-b9c1-0d1c3d6e4714");

    private readonly TempFolder _folder = new();
    private string? _device;
    private bool _isFrozen;
    private ChildProcess? _writer;

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        await FlowAsync();
        if (_device is not null)
        {
            await Real.RunAsync("losetup", "-d", _device);
            await Real.RunAsync("umount", "--lazy", _folder["fs"]);
        }

        _writer?.Dispose();
        _folder.Dispose();
    }

    [NamespacesFact]
    public async Task A_disk_is_reported_as_written_until_the_queued_write_completes()
    {
        var device = await StallAsync();
        File.CreateSymbolicLink(_folder["link"], device);
        await using var host = Host();
        VmDefinition[] guests = [new(Id, Uuid, [new VmDisk(device)]), new(Id, Uuid, [new VmDisk(_folder["link"])])];

        foreach (var guest in guests)
            Assert.Equal(GuestReport.KernelAsWriter, (await host.SearchAsync(guest, isPlaced: true))?.Name);
        await FlowAsync();
        foreach (var guest in guests)
            await Real.EventuallyAsync<RunningGuest?>(() => host.SearchAsync(guest, isPlaced: true), writer => writer is null, "the end of the write");
    }

    [NamespacesFact]
    public async Task The_end_of_the_lease_does_not_count_the_guest_as_dead()
    {
        await using var host = Host();
        host.Know([new GuestTraits(Id, Uuid, [await StallAsync()])]);

        Assert.False((await host.CloseGateAsync("lease ended", TimeSpan.Zero)).AllDead);
        await FlowAsync();
        Assert.True((await host.CloseGateAsync("lease ended", Real.Patience)).AllDead);
    }

    [NamespacesFact]
    public async Task The_host_cache_is_flushed_before_the_node_reports_the_guest_as_gone()
    {
        var device = await DeviceAsync();
        await using var host = Host();
        using var stillOpen = File.OpenHandle(device, FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite);
        await RandomAccess.WriteAsync(stillOpen, "last words"u8.ToArray(), 0);

        await Real.EventuallyAsync<RunningGuest?>(() => host.SearchAsync(new VmDefinition(Id, Uuid, [new VmDisk(device)]), isPlaced: true), writer => writer is null, "the answer");

        Assert.StartsWith("last words", await File.ReadAllTextAsync(_folder["fs/disk"]), StringComparison.Ordinal);
    }

    private async Task<string> DeviceAsync()
    {
        var made = await Real.RunAsync("sh", "-ec", """
            cd "$1"; mkdir fs; truncate -s 16M fs.img; mkfs.ext4 -q fs.img; mount -o loop fs.img fs
            truncate -s 1M fs/disk; losetup -f --show fs/disk
            """, "sh", _folder.Path);
        return _device = made.Output.Trim();
    }

    private async Task<string> StallAsync()
    {
        _device = await DeviceAsync();
        await Real.RunAsync("fsfreeze", "--freeze", _folder["fs"]);
        _isFrozen = true;
        // It represents a guest that has exited, so the node must not see its process.
        _writer = ChildProcess.Start(new ChildOptions("env", [MachineMark.Variable + "=another", "dd", "if=/dev/zero", "of=" + _device, "bs=4096", "count=1", "oflag=direct"]));
        await Real.EventuallyAsync(() => File.ReadAllText($"/sys/class/block/{Path.GetFileName(_device)}/inflight").TrimEnd(), counts => counts.EndsWith('1'), "the write");
        return _device;
    }

    private async Task FlowAsync()
    {
        if (_isFrozen)
            await Real.RunAsync("fsfreeze", "--unfreeze", _folder["fs"]);
        _isFrozen = false;
        if (_writer is not null)
            await _writer.Process.Exited;
    }

    private VmHost Host() => new(new QemuHypervisor(QemuHypervisorTests.Settings(_folder["run"], "pve1"), Real.Tools, Real.Time), Real.Time);
}
