using AkkaHa.Core.Model;
using AkkaHa.Devices.Drills.Canary;
using AkkaHa.Devices.Drivers.Libvirt;
using AkkaHa.Devices.Drivers.Libvirt.Rpc;
using AkkaHa.Devices.Host;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Inventory;
using AkkaHa.Devices.Processes;
using AkkaHa.Devices.Tests.Host.Hypervisors;

namespace AkkaHa.Devices.Tests.Drivers.Libvirt;

/// <summary>Guests that the real libvirt runs with the real QEMU.</summary>
[Collection(LibvirtCollection.Name)]
[Requires("root", "libvirtd", "virsh", "qemu-system-x86_64")]
public sealed class LibvirtHypervisorTests(LibvirtDaemons daemons) : HypervisorContract
{
    private static readonly ResourceId Id = ResourceId.Vm(102);

    private protected override IHypervisor Make(string runDirectory, string node)
    {
        daemons.ReadyAsync(node).GetAwaiter().GetResult();
        // The test nodes share one process table, so only libvirt knows which node owns a guest. Wait for it even if it
        // is slow.
        var settings = new LibvirtSettings(new NodeName(node), daemons.UriOf(node), runDirectory) { Timeouts = new() { Command = Real.Patience } };
        return new LibvirtHypervisor(settings, Real.Tools, Real.Time);
    }

    [Fact]
    public async Task The_driver_reports_the_versioned_machine_type_and_the_guest_CPU()
    {
        using var folder = new TempFolder();
        await using var hypervisor = Make(folder["run"], "pve1");
        var capabilities = await hypervisor.CapabilitiesAsync();
        Assert.Matches(@"\Apc-i440fx-\d+\.\d+\z", capabilities.Machine);
        Assert.Matches(@"\Ax86-64-v[23],\+aes,\+pclmulqdq\z", capabilities.Cpu);
    }

    [Fact]
    public async Task A_guest_that_libvirt_starts_by_itself_is_refused()
    {
        using var folder = new TempFolder();
        await using var hypervisor = Make(folder["run"], "pve1");
        var uri = daemons.UriOf("pve1");
        var definition = Canary(folder);
        folder.Write("defined.xml", $"<domain type='qemu'><name>vm-102</name><uuid>{definition.Uuid}</uuid><memory>16384</memory><os><type>hvm</type></os></domain>");
        await Real.RunAsync("virsh", "-c", uri, "define", folder["defined.xml"]);
        await Real.RunAsync("virsh", "-c", uri, "autostart", "vm-102");
        try
        {
            var refused = await hypervisor.SpawnPausedAsync(definition, Real.Token(1));

            Assert.Equal(StartVerdict.Failed, refused.Verdict);
            Assert.Contains("autostart --disable vm-102", refused.Detail, StringComparison.Ordinal);
            Assert.Empty(await hypervisor.ListAsync());
        }
        finally
        {
            await Real.RunAsync("virsh", "-c", uri, "undefine", "vm-102");
        }
    }

    [Fact]
    public async Task A_definition_that_was_left_behind_is_not_started_when_the_host_boots()
    {
        using var folder = new TempFolder();
        await using var hypervisor = Make(folder["run"], "pve1");
        var uri = daemons.UriOf("pve1");
        var (web, other) = (Guid.NewGuid(), Guid.NewGuid());
        foreach (var (name, uuid) in new[] { ("web01", web), ("db01", other) })
        {
            folder.Write("defined.xml", $"<domain type='qemu'><name>{name}</name><uuid>{uuid}</uuid><memory>16384</memory><os><type>hvm</type></os></domain>");
            await Real.RunAsync("virsh", "-c", uri, "define", folder["defined.xml"]);
            await Real.RunAsync("virsh", "-c", uri, "autostart", name);
        }

        try
        {
            ((ICopyFinder)hypervisor).Know([new GuestTraits(ResourceId.Vm(103), web, [])]);

            var left = await Real.EventuallyAsync(
                async () => (await Real.RunAsync("virsh", "-c", uri, "list", "--all", "--autostart", "--name")).Output, names => !names.Contains("web01", StringComparison.Ordinal), "the end of its autostart");
            Assert.Contains("db01", left, StringComparison.Ordinal);
        }
        finally
        {
            await Real.RunAsync("virsh", "-c", uri, "undefine", "web01");
            await Real.RunAsync("virsh", "-c", uri, "undefine", "db01");
        }
    }

    [Fact]
    public async Task An_unrelated_domain_with_the_name_of_a_guest_is_left_alone()
    {
        using var folder = new TempFolder();
        await using var hypervisor = Make(folder["run"], "pve1");
        var uri = daemons.UriOf("pve1");
        folder.Write("own.xml", $"<domain type='qemu'><name>vm-104</name><uuid>{Guid.NewGuid()}</uuid><memory>16384</memory><os><type>hvm</type></os></domain>");
        await Real.RunAsync("virsh", "-c", uri, "create", folder["own.xml"]);
        try
        {
            // This also holds before the daemon knows which guests are managed, as when it has no lease yet.
            Assert.Empty(await hypervisor.ListAsync());
            ((ICopyFinder)hypervisor).Know([new GuestTraits(ResourceId.Vm(104), Guid.NewGuid(), [])]);

            Assert.Empty(await hypervisor.ListAsync());
            Assert.Equal(StopVerdict.NotRunning, (await hypervisor.KillAsync(ResourceId.Vm(104))).Verdict);
        }
        finally
        {
            await Real.RunAsync("virsh", "-c", uri, "destroy", "vm-104");
        }
    }

    [Fact]
    public async Task A_guest_that_was_taken_over_and_removed_again_is_reported_as_long_as_it_lives()
    {
        using var folder = new TempFolder();
        await using var hypervisor = Make(folder["run"], "pve1");
        var (uri, uuid) = (daemons.UriOf("pve1"), Guid.NewGuid());
        folder.Write("web.xml", $"<domain type='qemu'><name>web05</name><uuid>{uuid}</uuid><memory>16384</memory><os><type>hvm</type></os></domain>");
        await Real.RunAsync("virsh", "-c", uri, "create", folder["web.xml"]);
        try
        {
            ((ICopyFinder)hypervisor).Know([new GuestTraits(ResourceId.Vm(105), uuid, [])]);
            Assert.Single(await hypervisor.ListAsync());
            ((ICopyFinder)hypervisor).Know([]);

            Assert.Single(await hypervisor.ListAsync());
        }
        finally
        {
            await Real.RunAsync("virsh", "-c", uri, "destroy", "web05");
        }
    }

    [Fact]
    public async Task While_libvirt_hangs_its_guests_are_reported_and_a_closing_gate_kills_them()
    {
        using var folder = new TempFolder();
        await using var hypervisor = new LibvirtHypervisor(Settings(folder, "pve3"), Real.Tools, Real.Time);
        await daemons.ReadyAsync("pve3");
        await using var host = new VmHost(hypervisor, Real.Time);
        Assert.True(host.OpenGate(TimeSpan.MaxValue));
        var started = await host.StartAsync(Canary(folder), Real.Token(1));
        Assert.True(started.Runs, started.Detail);
        await Real.FreezeAsync(daemons.ProcessOf("pve3"));

        Assert.True(LiveGuests.AnyIn(folder["run"]), "the watchdog's feeder does not see it");
        Assert.Equal((RunState.Unknown, Real.Token(1)), ((await host.ListAsync()).Single() is var guest ? guest.State : default, guest.Token!.Value));
        Assert.Equal(AgentAnswer.NotAsked, await hypervisor.PingAgentAsync(guest.Id!.Value, TimeSpan.FromMilliseconds(200)));
        var closed = await host.CloseGateAsync("lease ended", Real.Patience);

        Assert.True(closed.AllDead, closed.Detail);
        Assert.Equal(["vm-102"], closed.Killed);
        // Other tests may have libvirt guests too.
        await Real.EventuallyAsync(() => LiveGuests.AnyIn(folder["run"]), anyLives => !anyLives, "the end of every guest");
        await Real.RunAsync("kill", "-CONT", daemons.ProcessOf("pve3").ToString());
    }

    [Fact]
    public async Task A_late_copy_of_an_abandoned_start_waits_while_libvirt_is_silent_and_is_killed_on_QEMUs_status()
    {
        await using var late = await LateCopy.MakeAsync(daemons);

        Assert.Equal(RunState.Incoming, await late.StateAsync(isSilent: true));
        await late.EndedAsync();
    }

    [Fact]
    public async Task A_manually_resumed_late_copy_survives_and_counts_as_running_once_observed()
    {
        await using var late = await LateCopy.MakeAsync(daemons);
        await Real.RunAsync("virsh", "-c", daemons.UriOf("pve1"), "resume", "vm-102");

        Assert.Equal(RunState.Incoming, await late.StateAsync(isSilent: true));
        Assert.Equal(RunState.Running, await late.StateAsync(isSilent: false));
        Assert.Equal(RunState.Unknown, await late.StateAsync(isSilent: true));
    }

    [Fact]
    public async Task The_next_start_resumes_a_late_copy()
    {
        await using var late = await LateCopy.MakeAsync(daemons);
        await late.StateAsync(isSilent: true);

        Assert.Equal(StartVerdict.AlreadyRunning, (await late.Hypervisor.SpawnPausedAsync(late.Definition, Real.Token(2))).Verdict);
        Assert.Equal(RunState.Prelaunch, await late.StateAsync(isSilent: false));
        Assert.True((await late.Hypervisor.ContinueAsync(Id)).Runs);
        Assert.Equal(RunState.Unknown, await late.StateAsync(isSilent: true));
    }

    [Fact]
    public async Task A_copy_that_a_later_daemon_assumed_to_be_running_is_killed_when_QEMU_reports_that_it_never_ran()
    {
        await using var late = await LateCopy.MakeAsync(daemons);
        await late.RestartDaemonAsync();

        Assert.Equal(RunState.Unknown, await late.StateAsync(isSilent: true));
        await late.EndedAsync();
    }

    [Fact]
    public async Task A_guest_migrated_with_virsh_is_found_at_its_destination()
    {
        using var folder = new TempFolder();
        await using var source = Make(folder["one"], "pve1");
        await using var target = Make(folder["two"], "pve2");
        var definition = Canary(folder);
        Assert.True((await source.SpawnPausedAsync(definition, Real.Token(1))).Verdict == StartVerdict.Started);
        Assert.True((await source.ContinueAsync(Id)).Runs);
        Assert.Empty(await target.ListAsync());

        await Real.RunAsync(
            "virsh", "-c", daemons.UriOf("pve1"), "migrate", "--live", "--unsafe", "vm-102", daemons.UriOf("pve2"), "--migrateuri", "tcp://127.0.0.1:49217", "--listen-address", "127.0.0.1");

        var found = Assert.Single(await target.ListAsync());
        Assert.Equal((Id, definition.Uuid, RunState.Running), (found.Id!.Value, found.Uuid, found.State));
        Assert.Equal(StopVerdict.Killed, (await target.KillAsync(Id)).Verdict);
    }

    [Fact]
    public async Task A_manually_suspended_guest_is_reported_as_paused()
    {
        using var folder = new TempFolder();
        await using var hypervisor = Make(folder["run"], "pve1");
        Assert.Equal(StartVerdict.Started, (await hypervisor.SpawnPausedAsync(Canary(folder), Real.Token(1))).Verdict);
        Assert.True((await hypervisor.ContinueAsync(Id)).Runs);

        await Real.RunAsync("virsh", "-c", daemons.UriOf("pve1"), "suspend", "vm-102");

        Assert.Equal((RunState.Paused, Standstill.Paused), (await hypervisor.ListAsync()).Single() is var guest ? (guest.State, guest.Standstill) : default);
        await hypervisor.KillAsync(Id);
    }

    [Fact]
    public async Task A_libvirt_that_is_not_up_yet_does_not_count_as_a_guest_failure()
    {
        using var folder = new TempFolder();
        await using var hypervisor = new LibvirtHypervisor(new LibvirtSettings(Real.Pve1, $"qemu+unix:///system?socket={folder["no-such-socket"]}", folder["run"]), Real.Tools, Real.Time);

        var outcome = await hypervisor.SpawnPausedAsync(Canary(folder), Real.Token(1));

        Assert.Equal((StartVerdict.Unreachable, null), (outcome.Verdict, outcome.Guest));
    }

    [Fact]
    public async Task A_guest_keeps_its_configured_hardware()
    {
        using var folder = new TempFolder();
        await using var hypervisor = Make(folder["run"], "pve1");
        var canary = Canary(folder);
        var definition = canary with
        {
            Disks = [canary.Disks[0] with { Bus = DiskBus.Scsi, Options = "serial=DATA01,readonly=on,discard=on,bootindex=101" }],
            Cpus = 4,
            Sockets = 2,
            ScsiController = "lsi",
            Nics = [new NicDefinition(NicDefinition.UserNetwork, "52:54:00:00:00:01") { Model = "e1000", IsUnplugged = true, Options = "bus=pci.0,addr=0x12,bootindex=100" }],
            Display = "VGA",
            Cpu = "x86-64-v2",
            HasLocalTime = true,
            GenerationId = canary.Uuid,
        };

        var spawned = await hypervisor.SpawnPausedAsync(definition, Real.Token(1));
        Assert.True(spawned.Runs, spawned.Detail);
        var xml = await Real.Tools.RunAsync(new ToolCommand("virsh", ["-c", daemons.UriOf("pve1"), "dumpxml", "vm-102"], Real.Patience));
        await hypervisor.KillAsync(Id);

        string[] expectedParts =
        [
            "<topology sockets='2' dies='1' ", " cores='2' threads='1'/>", "<serial>DATA01</serial>", "<readonly/>",
            "discard='unmap'", "model='lsilogic'", "<link state='down'/>", "slot='0x12'", "<boot order='2'/>",
            "type='vga'", "offset='localtime'", "<genid>",
        ];
        foreach (var part in expectedParts)
            Assert.Contains(part, xml.Output, StringComparison.Ordinal);
        var refused = await hypervisor.SpawnPausedAsync(canary with { Disks = [canary.Disks[0] with { Options = "throttling.iops-total=300" }] }, Real.Token(2));
        Assert.Contains(
            "throttling.iops-total, which requires the hypervisor type qemu",
            refused.Detail,
            StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("qemu:///system", null)]
    [InlineData("qemu+unix:///session?socket=/run/x", null)]
    [InlineData("qemu+ssh://pve2/system", "points to the host pve2")]
    [InlineData("test:///default", "uses the driver 'test'")]
    [InlineData("system", "is not a URI")]
    public void Only_the_QEMU_driver_of_this_host_can_be_used(string uri, string? problem)
    {
        if (problem is null)
            Assert.Null(LibvirtSettings.Problem(uri));
        else
            Assert.Contains(problem, LibvirtSettings.Problem(uri), StringComparison.Ordinal);
    }

    private LibvirtSettings Settings(TempFolder folder, string node) => new(new NodeName(node), daemons.UriOf(node), folder["run"])
    {
        Timeouts = new() { Command = TimeSpan.FromSeconds(1) },
    };

    private static VmDefinition Canary(TempFolder folder)
    {
        CanaryDisk.Create(folder["e.raw"]);
        return new VmDefinition(Id, Guid.Parse("6a3ff6a5-6f0a-4e4c-b9c1-0d1c3d6e0102"), [new VmDisk(folder["e.raw"]) { Bus = DiskBus.Ide }]) { MemoryMib = 16 };
    }

    /// <summary>
    /// A paused domain whose <c>create</c> reached the real libvirt only after the driver had given it up.
    /// </summary>
    private sealed class LateCopy : IAsyncDisposable
    {
        private readonly TempFolder _folder = new();
        private readonly LibvirtSettings _settings;
        private byte[]? _create;
        private bool _isSilent;

        private LateCopy(string uri)
        {
            _settings = new LibvirtSettings(Real.Pve1, uri, _folder["run"]) { Timeouts = new() { Command = Real.Patience } };
            Definition = Canary(_folder);
            Hypervisor = NewDriver();
        }

        public VmDefinition Definition { get; }

        public LibvirtHypervisor Hypervisor { get; private set; }

        public static async Task<LateCopy> MakeAsync(LibvirtDaemons daemons)
        {
            await daemons.ReadyAsync("pve1");
            var late = new LateCopy(daemons.UriOf("pve1"));
            Assert.Equal(StartVerdict.Unreachable, (await late.Hypervisor.SpawnPausedAsync(late.Definition, Real.Token(1))).Verdict);
            using var calls = new EditedCalls(late._settings.Uri);
            await Real.EventuallyAsync(
                () => calls.CallAsync(Procedure.Create, late._create!, default), reply => !reply.IsError, "the late copy");
            return late;
        }

        public async Task<RunState?> StateAsync(bool isSilent)
        {
            _isSilent = isSilent;
            var guests = await Hypervisor.ListAsync();
            _isSilent = false;
            return guests.SingleOrDefault(guest => guest.Id == Id)?.State;
        }

        public async Task EndedAsync() => await Real.EventuallyAsync(() => StateAsync(isSilent: false), state => !state.HasValue, "the end of the copy");

        public async Task RestartDaemonAsync()
        {
            await Hypervisor.DisposeAsync();
            Hypervisor = NewDriver();
        }

        public async ValueTask DisposeAsync()
        {
            await Hypervisor.KillAsync(Id);
            await Hypervisor.DisposeAsync();
            _folder.Dispose();
        }

        private LibvirtHypervisor NewDriver() => new(_settings, Real.Tools, new EditedCalls(_settings.Uri, call =>
        {
            if (call.Procedure == Procedure.Create)
                _create = call.Arguments;
            else if (!_isSilent)
                return call.SendAsync();
            throw new IOException("it is silent");
        }), Real.Time);
    }
}
