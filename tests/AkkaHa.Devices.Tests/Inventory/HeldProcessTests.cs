using AkkaHa.Core.Model;
using AkkaHa.Devices.Drivers.Qemu;
using AkkaHa.Devices.Host;
using AkkaHa.Devices.Inventory;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Tests.Drivers.Qemu;
using AkkaHa.Devices.Tests.Storage;

namespace AkkaHa.Devices.Tests.Inventory;

/// <summary>
/// Processes blocked in the kernel on a hung storage. Feeders of other tests would count some of them as guests, so
/// these tests run alone.
/// </summary>
[CollectionDefinition(nameof(HeldProcessTests), DisableParallelization = true)]
[Collection(nameof(HeldProcessTests))]
[Requires("root", "/dev/fuse", "/usr/include/fuse3", "gcc", "qemu-system-x86_64")]
public sealed class HeldProcessTests : IAsyncLifetime
{
    private static readonly ResourceId Id = ResourceId.Vm(4711);
    private static readonly Guid Uuid = Guid.Parse("6a3ff6a5-6f0a-4e4c-b9c1-0d1c3d6e4711");

    private readonly TempFolder _folder = new();
    private HangingFolder _storage = null!;
    private VmHost _host = null!;
    private ChildProcess _process = null!;

    private string Disk => Path.Combine(_storage.Path, "d.raw");

    public async Task InitializeAsync()
    {
        _storage = await HangingFolder.StartAsync(_folder);
        File.WriteAllBytes(_folder["hanging/d.raw"], new byte[1024 * 1024]);
        File.WriteAllBytes(_folder["hanging/vm-4711.pid"], new byte[4096]);
        _host = new VmHost(new QemuHypervisor(QemuHypervisorTests.Settings(_folder["run"], "pve1"), Real.Tools, Real.Time), Real.Time);
        _host.Know([new GuestTraits(Id, Uuid, [Disk])]);
    }

    public async Task DisposeAsync()
    {
        _storage.Hang(false);
        await _process.Process.KillAndWaitAsync(Real.Patience, Real.Time);
        _process.Dispose();
        await _host.DisposeAsync();
        await _storage.DisposeAsync();
        _folder.Dispose();
    }

    [Fact]
    public async Task A_guest_that_was_killed_lives_until_its_last_writes_are_done()
    {
        // It writes as guests with aio=native do.
        Start("qemu-system-x86_64", "qemu-img", "bench", "-w", "-n", "-t", "none", "-d", "1", "-s", "4096",
            "-c", "1000000000", "--pattern", "1", "-f", "raw", Disk);
        // Its calls before the first write are synchronous. Blocking in one of those would keep the process and its
        // memory alive.
        await Real.EventuallyAsync(() => File.ReadAllBytes(_folder["hanging/d.raw"])[0], b => b == 1, "a write");
        _storage.Hang(true);
        await _storage.HeldAsync();

        _process.Process.Kill();

        await Real.EventuallyAsync(() => ProcessStat.Read(_process.Process.Id), process => process is null or { HasMemory: false }, "the loss of its memory");
        Assert.True(HostInventory.AnyUnidentifiedQemu(), "the watchdog's feeder does not see it");
        Assert.Equal((Id, _process.Process.Id), Assert.Single((await _host.ListAsync()).Select(guest => (guest.Id!.Value, guest.ProcessId))));

        _storage.Hang(false);
        await _process.Process.Exited.WaitAsync(Real.Patience);
        Assert.False(HostInventory.AnyUnidentifiedQemu());
    }

    [Theory]
    [InlineData("postgres", "d.raw", false)]
    [InlineData("qemu-system-x86_64", "d.raw", true)]
    [InlineData("qemu-system-x86_64", "vm-4711.pid", true)]
    public async Task A_process_with_unreadable_memory_is_identified_by_name_and_files_without_blocking(
        string name, string file, bool isGuest)
    {
        var path = Path.Combine(_storage.Path, file);
        Start(name, "/usr/bin/python3", Path.Combine(AppContext.BaseDirectory, "Assets/heldmemory.py"), path, _folder["hanging.hang"]);
        await Real.EventuallyAsync(() => File.ReadAllText($"/proc/{_process.Process.Id}/maps"), maps => maps.Contains(path), "the mapped file");
        _storage.Hang(true);
        await _storage.HeldAsync();
        await Real.EventuallyAsync(() => ProcessStat.Read(_process.Process.Id)!.State, state => state == 'D', "the wait for its memory");

        var found = await WithoutDelayAsync(() => _host.ListAsync());

        Assert.Equal(isGuest ? [_process.Process.Id] : [], found.Select(guest => guest.ProcessId));
        Assert.Equal(isGuest, await WithoutDelayAsync(() => Task.FromResult(HostInventory.AnyUnidentifiedQemu())));
    }

    [Fact]
    public async Task A_foreign_guest_with_hung_storage_does_not_block_a_scan()
    {
        _host.Know([new GuestTraits(Id, Uuid, ["/elsewhere/d.raw"])]);
        Start("kvm", "qemu-system-i386", "-S", "-accel", "tcg,tb-size=8", "-m", "16", "-nodefaults", "-display", "none", "-drive", "format=raw,file=" + Disk);
        await Real.EventuallyAsync(() => Real.FilesWrittenBy(_process.Process.Id).Contains(Disk), isOpen => isOpen, "the open disk");
        _storage.Hang(true);

        Assert.Empty(await WithoutDelayAsync(() => _host.ListAsync()));
    }

    // A call that is blocked in the kernel cannot be cancelled, and a failing test must not hang on it.
    private static async Task<T> WithoutDelayAsync<T>(Func<Task<T>> look) => await await new DeviceThread("look").RunAsync(look, Real.Patience, Real.Time);

    private void Start(string name, string program, params string[] arguments)
    {
        File.CreateSymbolicLink(_folder[name], ToolPath.Require(program));
        _process = ChildProcess.Start(new ChildOptions(_folder[name], arguments));
    }
}
