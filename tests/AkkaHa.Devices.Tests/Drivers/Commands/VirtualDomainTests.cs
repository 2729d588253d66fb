using AkkaHa.Core.Model;
using AkkaHa.Core.Node;
using AkkaHa.Devices.Drivers.Commands;
using AkkaHa.Devices.Host;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Inventory;
using AkkaHa.Devices.Inventory.Records;
using AkkaHa.Devices.Processes;
using AkkaHa.Devices.Tests.Drivers.Libvirt;

namespace AkkaHa.Devices.Tests.Drivers.Commands;

/// <summary>Guests that the real agent VirtualDomain runs with the real libvirt.</summary>
[Collection(LibvirtCollection.Name)]
[Requires("root", "libvirtd", "virsh", "qemu-system-x86_64", "/usr/lib/ocf")]
[Trait("Tier", "Long")]
public sealed class VirtualDomainTests(LibvirtDaemons daemons) : IDisposable
{
    private static readonly ResourceId Id = ResourceId.Vm(107);
    private static readonly VmDefinition Definition = new(Id, Guid.Parse("6a3ff6a5-6f0a-4e4c-b9c1-0d1c3d6e0107"), [new VmDisk("/nowhere/d.raw")]);

    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task A_cancelled_start_may_still_run_the_guest_until_libvirt_answers()
    {
        await HoldStartsUpAsync();
        try
        {
            await BreakOffStartAsync();
            await using var restarted = Make(killTimeout: Real.Patience);
            // A daemon kills unstarted guests before its first report, and that kill would wait for libvirt.
            Assert.Equal(RunState.Unknown, Assert.Single(await restarted.ListAsync()).State);
            Assert.Equal(RunState.Unknown, (await restarted.SearchAsync(Definition, isPlaced: true))?.State);
            var killed = restarted.KillAsync(Id);

            File.Delete(_folder["slow"]);

            Assert.True((await killed).IsGone, (await killed).Detail);
            Assert.DoesNotContain("vm-107", (await Real.RunAsync("virsh", "-c", daemons.UriOf("pve1"), "list", "--name")).Output, StringComparison.Ordinal);
        }
        finally
        {
            File.Delete(_folder["slow"]);
            await daemons.EmptyAsync("pve1", "vm-107");
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_guest_whose_virsh_was_killed_counts_as_running_until_libvirt_has_started_it(bool isLogLost)
    {
        await HoldStartsUpAsync();
        try
        {
            await using (var hypervisor = Make(Real.Patience))
            {
                await hypervisor.SpawnPausedAsync(Definition, Real.Token(5));
                var start = hypervisor.ContinueAsync(Id);
                await Real.EventuallyAsync(() => File.Exists(_folder["probed"]), isProbed => isProbed, "libvirt's probe of QEMU");

                WatchedProcess.Open(Assert.Single(UnansweredCalls()).Id)!.Kill();

                Assert.Equal(RunState.Unknown, (await start).Guest?.State);
            }

            if (isLogLost)
                File.Delete(_folder["run/vm-107.libvirt-calls"]);
            var clock = new SteppedClock();
            await using var restarted = Make(Real.Patience, time: clock);
            Assert.Contains("Restart libvirt", (await restarted.KillAsync(Id)).Detail, StringComparison.Ordinal);
            clock.Step = TimeSpan.FromDays(3650);
            Assert.False((await restarted.SpawnPausedAsync(Definition, Real.Token(6))).Runs);
            Assert.Equal(RunState.Unknown, Assert.Single(await restarted.ListAsync()).State);
            Assert.StartsWith(
                "libvirt on pve1 has not answered the start request for vm:107",
                Assert.Single(restarted.Warnings(new NodeName("pve1"))),
                StringComparison.Ordinal);

            File.Delete(_folder["slow"]);

            await Real.EventuallyAsync(() => restarted.KillAsync(Id), killed => killed.IsGone, "the end of the late guest");
            Assert.DoesNotContain("vm-107", (await Real.RunAsync("virsh", "-c", daemons.UriOf("pve1"), "list", "--name")).Output, StringComparison.Ordinal);
            Assert.Empty(restarted.Warnings(new NodeName("pve1")));
        }
        finally
        {
            File.Delete(_folder["slow"]);
            await daemons.EmptyAsync("pve1", "vm-107");
        }
    }

    [Fact]
    public async Task A_start_that_libvirt_refuses_leaves_no_guest_to_wait_for()
    {
        await daemons.ReadyAsync("pve1");
        _folder.Write("vm-107.xml", """
            <domain type='qemu'>
              <name>vm-107</name>
              <memory>16384</memory><os><type arch='x86_64'>hvm</type></os><devices><emulator>/nowhere/qemu</emulator></devices>
            </domain>
            """);
        await using var hypervisor = Make(Real.Patience);
        await hypervisor.SpawnPausedAsync(Definition, Real.Token(5));

        var started = await hypervisor.ContinueAsync(Id);

        Assert.Equal((StartVerdict.Failed, null), (started.Verdict, started.Guest));
        Assert.Empty(await hypervisor.ListAsync());
    }

    [Theory]
    [InlineData(new[] { 9 }, true)]
    [InlineData(new[] { 10 }, false)]
    [InlineData(new[] { 9, 11 }, false)]
    [InlineData(new int[0], false)]
    public void Libvirt_counts_as_restarted_only_if_its_daemons_are_visible_and_all_newer_than_the_call(int[] ages, bool isRestarted) =>
        Assert.Equal(isRestarted, CommandHypervisor.IsLibvirtRestarted([.. ages.Select(age => TimeSpan.FromSeconds(age))], sinceCall: TimeSpan.FromSeconds(10)));

    [Fact]
    public async Task A_start_is_refused_if_its_libvirt_calls_cannot_be_recorded()
    {
        Directory.CreateDirectory(_folder["run"]);
        await Real.RunAsync("mount", "-t", "tmpfs", "-o", "size=64k", "tmpfs", _folder["run"]);
        try
        {
            await using var hypervisor = Make(Real.Patience);

            var spawned = await hypervisor.SpawnPausedAsync(Definition, Real.Token(5));

            Assert.Equal((StartVerdict.Failed, null), (spawned.Verdict, spawned.Guest));
            Assert.Contains("vm-107.libvirt-calls", spawned.Detail, StringComparison.Ordinal);
        }
        finally
        {
            await Real.RunAsync("umount", _folder["run"]);
        }
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_guest_whose_agent_has_lost_its_configuration_counts_as_running(bool isLostDuringStart)
    {
        await daemons.ReadyAsync("pve1");
        var config = _folder.Write("vm-107.xml", """
            <domain type='qemu'>
              <name>vm-107</name>
              <memory>16384</memory><os><type arch='x86_64'>hvm</type></os>
            </domain>
            """);
        try
        {
            await using var hypervisor = Make(Real.Patience, afterStart: isLostDuringStart ? $"mv {config} {_folder["away"]}" : ":");
            await hypervisor.SpawnPausedAsync(Definition, Real.Token(5));
            var started = await hypervisor.ContinueAsync(Id);
            Assert.True(started.Guest is not null, started.Detail);
            if (!isLostDuringStart)
                File.Move(config, _folder["away"]);

            var stopped = await hypervisor.StopAsync(Id, Real.Patience);

            Assert.False(stopped.IsGone);
            Assert.Contains("still reports it as failed", stopped.Detail, StringComparison.Ordinal);
            File.Move(_folder["away"], config);
            Assert.True((await hypervisor.KillAsync(Id)).IsGone);
        }
        finally
        {
            await daemons.EmptyAsync("pve1", "vm-107");
        }
    }

    [Fact]
    public async Task A_start_that_the_agent_refuses_for_a_missing_configuration_leaves_no_guest_to_wait_for()
    {
        await using var hypervisor = Make(Real.Patience);
        await hypervisor.SpawnPausedAsync(Definition, Real.Token(5));

        var started = await hypervisor.ContinueAsync(Id);

        Assert.Equal(StartVerdict.Failed, started.Verdict);
        Assert.Null(started.Guest);
        Assert.Empty(await hypervisor.ListAsync());
    }

    [Fact]
    public async Task A_manually_suspended_guest_is_exempt_from_its_health_check()
    {
        await HoldStartsUpAsync();
        File.Delete(_folder["slow"]);
        try
        {
            await using var host = new VmHost(Make(Real.Patience), Real.Time);
            host.Know([GuestTraits.Of(Definition)]);
            host.OpenGate(TimeSpan.MaxValue);
            Assert.Equal(StartVerdict.Started, (await host.StartAsync(Definition, Real.Token(5))).Verdict);
            Assert.False(GuestHealth.IsPausedExternally(Assert.Single(await host.ListAsync())));

            await Real.RunAsync("virsh", "-c", daemons.UriOf("pve1"), "suspend", "vm-107");

            Assert.True(GuestHealth.IsPausedExternally(Assert.Single(await host.ListAsync())));
        }
        finally
        {
            await daemons.EmptyAsync("pve1", "vm-107");
        }
    }

    private async Task HoldStartsUpAsync()
    {
        await daemons.ReadyAsync("pve1");
        // libvirt probes an unknown QEMU binary before it lists the domain. This one delays the probe.
        var qemu = _folder.Script("qemu-system-x86_64", $"""
            case "$*" in *none,accel*) touch {_folder["probed"]}; while [ -e {_folder["slow"]} ]; do sleep 0.1; done;; esac
            exec qemu-system-x86_64 "$@"
            """);
        _folder.Write("slow", "");
        _folder.Write("vm-107.xml", $"""
            <domain type='qemu'>
              <name>vm-107</name>
              <uuid>{Definition.Uuid}</uuid>
              <memory>16384</memory><os><type arch='x86_64'>hvm</type></os><devices><emulator>{qemu}</emulator></devices>
            </domain>
            """);
    }

    private async Task BreakOffStartAsync()
    {
        await using var hypervisor = Make(killTimeout: TimeSpan.FromHours(1));
        var spawned = await hypervisor.SpawnPausedAsync(Definition, Real.Token(5));
        Assert.True(spawned.Runs, spawned.Detail);
        using var calledBack = new CancellationTokenSource();
        var start = hypervisor.ContinueAsync(Id, calledBack.Token);
        await Real.EventuallyAsync(() => File.Exists(_folder["probed"]), isProbed => isProbed, "libvirt's probe of QEMU");

        await calledBack.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => start.WaitAsync(Real.Patience));
        Assert.Equal(RunState.Unknown, Assert.Single(await hypervisor.ListAsync()).State);
        Assert.Single(UnansweredCalls());
    }

    private CommandHypervisor Make(TimeSpan killTimeout, string afterStart = ":", TimeProvider? time = null)
    {
        var agent = _folder.Script("VirtualDomain", $"""
            HA_RSCTMP={_folder.Path} HA_LOGFACILITY=none /usr/lib/ocf/resource.d/heartbeat/VirtualDomain "$@" || exit
            [ "$1" != start ] || {afterStart}
            """);
        var parameters = new Dictionary<string, string> { ["config"] = _folder["{name}.xml"], ["hypervisor"] = daemons.UriOf("pve1"), ["force_stop"] = "true" };
        return new CommandHypervisor(new OcfCommands(agent, parameters), new CommandSettings(_folder["run"]) { KillTimeout = killTimeout, StatusTimeout = Real.Patience }, Real.Tools, time ?? Real.Time);
    }

    private sealed class SteppedClock : TimeProvider
    {
        public TimeSpan Step { get; set; }

        public override DateTimeOffset GetUtcNow() => base.GetUtcNow() + Step;
    }

    private List<HostProcess> UnansweredCalls() =>
        new StartProcesses(new GuestRecord(Definition, Real.Token(5)), () => [], new CommandSettings(_folder["run"]), TimeProvider.System).UnansweredCalls();
}
