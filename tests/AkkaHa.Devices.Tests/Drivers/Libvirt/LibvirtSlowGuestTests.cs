using AkkaHa.Core.Model;
using AkkaHa.Devices.Drills.Canary;
using AkkaHa.Devices.Drivers.Libvirt;
using AkkaHa.Devices.Drivers.Libvirt.Domains;
using AkkaHa.Devices.Host.Migration;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Inventory.Libvirt;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Tests.Drivers.Libvirt;

/// <summary>Starts that a hook of the real libvirt holds, and the host's real answers to what a domain needs.</summary>
[Collection(LibvirtCollection.Name)]
[Requires("root", "libvirtd", "virsh", "qemu-system-x86_64")]
public sealed class LibvirtSlowGuestTests : IAsyncLifetime, IDisposable
{
    private const string Node = "pve1";

    private static readonly VmDefinition _slow = Guest(111);
    private static readonly VmDefinition _quick = Guest(112);

    private readonly TempFolder _folder = new();

    // Its own libvirt, because of the hook.
    private readonly LibvirtDaemons _daemons = new();
    private LibvirtHypervisor _hypervisor = null!;

    public async Task InitializeAsync()
    {
        await _daemons.ReadyAsync(Node);
        var settings = new LibvirtSettings(new NodeName(Node), _daemons.UriOf(Node), _folder["run"]);
        _hypervisor = new LibvirtHypervisor(settings, Real.Tools, Real.Time);
    }

    public async Task DisposeAsync()
    {
        Release();
        await _daemons.EmptyAsync(Node, _slow.GuestName);
        await _daemons.EmptyAsync(Node, _quick.GuestName);
        await _hypervisor.DisposeAsync();
    }

    public void Dispose()
    {
        _daemons.Dispose();
        _folder.Dispose();
    }

    [Fact]
    public async Task A_held_start_delays_no_other_start_list_or_kill()
    {
        var slow = await HoldAsync(_slow);

        Assert.True((await _hypervisor.SpawnPausedAsync(WithDisk(_quick), Real.Token(2))).Runs);
        Assert.True((await _hypervisor.ContinueAsync(_quick.Id)).Runs);
        Assert.Equal(RunState.Running, Assert.Single(await _hypervisor.ListAsync()).State);
        Assert.Equal(StopVerdict.Killed, (await _hypervisor.KillAsync(_quick.Id)).Verdict);

        Assert.False(slow.IsCompleted);
        Release();
        Assert.Equal(StartVerdict.Started, (await slow).Verdict);
    }

    [Fact]
    public async Task A_start_fails_at_its_own_timeout_and_says_how_to_raise_it()
    {
        var outcome = await await HoldAsync(_slow with { StartTimeout = TimeSpan.FromSeconds(4) });

        Assert.Equal(StartVerdict.Failed, outcome.Verdict);
        Assert.Contains("within 4 s", outcome.Detail, StringComparison.Ordinal);
        Assert.Contains("akkaha set vm:111 --start-timeout", outcome.Detail, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("", null)]
    [InlineData("<vcpu cpuset='0'>1</vcpu><numatune><memory mode='strict' nodeset='0'/></numatune>", null)]
    [InlineData("<memoryBacking><hugepages><page size='1048576'/></hugepages></memoryBacking>", "4096 free pages of 1048576 KiB")]
    [InlineData("<memoryBacking><hugepages/></memoryBacking>", "<hugepages> needs")]
    [InlineData("<vcpu>4000</vcpu>", "<vcpu> exceeds")]
    public async Task Missing_host_features_are_named(string elements, string? expected)
    {
        var found = await _hypervisor.CheckAsync([Followed(elements)]);

        if (expected is null)
            Assert.Empty(found);
        else
            Assert.Contains(expected, Assert.Single(found).Value, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_guest_with_its_hosts_CPU_migrates_only_to_a_host_that_has_all_of_its_features()
    {
        var uuid = Guid.NewGuid();
        _folder.Write("domain.xml", $"""
            <domain type='qemu'>
              <name>{_quick.GuestName}</name><uuid>{uuid}</uuid><memory>16384</memory>
              <os><type>hvm</type></os><cpu mode='maximum'/>
            </domain>
            """);
        await Real.RunAsync("virsh", "-c", _daemons.UriOf(Node), "create", _folder["domain.xml"], "--paused");
        using var calls = new EditedCalls(_daemons.UriOf(Node));
        var client = new DomainClient(calls.Api, new Virsh(_daemons.UriOf(Node), Real.Tools), Real.Patience);
        var own = (await client.ReadAsync(uuid))!.Cpu!;
        // QEMU does not emulate AVX-512.
        var better = own.Replace("</cpu>", "<feature policy='require' name='avx512f'/></cpu>", StringComparison.Ordinal);
        var lesser = own.Replace("</cpu>", "<feature policy='disable' name='aes'/></cpu>", StringComparison.Ordinal);
        const string InvariantTsc = "<cpu mode='maximum'><feature policy='require' name='invtsc'/></cpu>";
        const string Clock = "<clock><timer name='tsc' frequency='2000000000'/></clock>";

        Assert.Null(await LiveRefusalAsync("", own));
        Assert.Null(await LiveRefusalAsync("", lesser));
        Assert.Contains("CPU features", await LiveRefusalAsync("", better), StringComparison.Ordinal);
        Assert.Contains("invtsc", await LiveRefusalAsync(InvariantTsc, own), StringComparison.Ordinal);
        Assert.Null(await LiveRefusalAsync(InvariantTsc + Clock, own));
    }

    [Fact]
    public async Task Events_distinguish_a_shutdown_from_a_crash_when_the_log_cannot()
    {
        Assert.True((await _hypervisor.SpawnPausedAsync(WithDisk(_quick), Real.Token(1))).Runs);
        Assert.True((await _hypervisor.ContinueAsync(_quick.Id)).Runs);
        var exit = new TaskCompletionSource<GuestExit>();
        using var watch = _hypervisor.Watch(exit.SetResult);
        File.Delete($"/proc/{_daemons.ProcessOf(Node)}/root/var/log/libvirt/qemu/{_quick.GuestName}.log");

        await Real.EventuallyAsync<ToolResult>(
            () => Real.Tools.RunAsync(new ToolCommand("virsh", ["-c", _daemons.UriOf(Node), "shutdown", _quick.GuestName], Real.Patience)),
            _ => exit.Task.IsCompleted,
            "the guest's shutdown");

        Assert.Equal(GuestExitReason.GuestShutdown, (await exit.Task).Reason);
    }

    private static VmDefinition Guest(int number) => new(ResourceId.Vm(number), Guid.NewGuid(), []) { MemoryMib = 16 };

    // 4 TiB of memory, which no test host has as huge pages.
    private static VmDefinition Followed(string elements, string? runningCpu = null)
    {
        var xml = $"<domain type='qemu'><name>checked</name><memory>4294967296</memory>{elements}"
            + "<os><type arch='x86_64' machine='pc'>hvm</type></os>"
            + $"<devices><emulator>{ToolPath.Require("qemu-system-x86_64")}</emulator></devices></domain>";
        var bundle = new DomainBundle(xml, [], [], [], [], HadAutostart: false) { RunningCpu = runningCpu };
        var driver = new DriverDefinition(DomainBundle.Driver) { Version = DomainBundle.Version, Content = bundle.Encode() };
        return Guest(113) with { Driver = driver with { Source = new NodeName("pve2") } };
    }

    private async Task<string?> LiveRefusalAsync(string elements, string runningCpu)
    {
        var settings = new LibvirtSettings(new NodeName(Node), _daemons.UriOf(Node), _folder["run"]);
        await using var target = new LibvirtHypervisor(settings with { MigrationUri = settings.Uri }, Real.Tools, Real.Time);
        return (await ((ILiveMoveCheck)target).CheckLiveMovesAsync([Followed(elements, runningCpu)])).Values.SingleOrDefault();
    }

    private VmDefinition WithDisk(VmDefinition guest)
    {
        CanaryDisk.Create(_folder[guest.GuestName]);
        return guest with { Disks = [new VmDisk(_folder[guest.GuestName]) { Bus = DiskBus.Ide }] };
    }

    /// <summary>Begins a start, and returns once the hook holds it.</summary>
    private async Task<Task<StartOutcome>> HoldAsync(VmDefinition guest)
    {
        var hooks = Directory.CreateDirectory($"/proc/{_daemons.ProcessOf(Node)}/root/etc/libvirt/hooks").FullName;
        _folder.Script("hook", $"""
            [ "$1 $2" = "{guest.GuestName} prepare" ] || exit 0
            touch {_folder["held"]}
            while [ -e {_folder["held"]} ]; do sleep 0.1; done
            """);
        File.Copy(_folder["hook"], $"{hooks}/qemu");
        await Real.RunAsync("kill", "-HUP", $"{_daemons.ProcessOf(Node)}");
        await _daemons.ReadyAsync(Node);
        var start = _hypervisor.SpawnPausedAsync(WithDisk(guest), Real.Token(1));
        await Real.EventuallyAsync(() => File.Exists(_folder["held"]), isHeld => isHeld, "the hook");
        return start;
    }

    private void Release() => File.Delete(_folder["held"]);
}
