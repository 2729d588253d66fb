using AkkaHa.Core.Model;
using AkkaHa.Devices.Drills.Canary;
using AkkaHa.Devices.Drivers.Qemu;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Inventory.Qmp;

namespace AkkaHa.Devices.Tests.Drivers.Qemu;

/// <summary>Asks a real QEMU what a guest has.</summary>
[Requires("qemu-system-x86_64")]
public sealed class QemuGuestHardwareTests : IDisposable
{
    private static readonly ResourceId _id = ResourceId.Vm(101);

    private readonly TempFolder _folder = new();

    [Theory]
    [InlineData(null)]
    [InlineData("lsi")]
    [InlineData("megasas")]
    [InlineData("pvscsi")]
    public async Task A_disk_is_attached_to_the_configured_controller(string? controller)
    {
        var tree = await AskAsync("info qtree", new VmDefinition(_id, Uuid, [Disk("a", DiskBus.Scsi, "serial=DATA01,readonly=on,bootindex=100")]) { ScsiController = controller });
        Assert.Contains($"dev: {(controller == "lsi" ? "lsi53c895a" : controller ?? "virtio-scsi-pci")}", tree, StringComparison.Ordinal);
        Assert.Contains("serial = \"DATA01\"", tree, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Disks_on_every_bus_keep_their_options()
    {
        var blocks = await AskAsync("info block", new VmDefinition(_id, Uuid,
            [Disk("a", DiskBus.Ide, "serial=A"), Disk("b", DiskBus.Virtio, "readonly=on,discard=on,throttling.iops-total=300"), Disk("c", DiskBus.Sata, ""), Disk("d", DiskBus.Sata, "snapshot=on")]));
        Assert.Equal(4, blocks.Split("Attached to:").Length - 1);
        Assert.Matches(@"disk1 \(.*read-only", blocks);
        Assert.Contains("iops=300", blocks, StringComparison.Ordinal);
        Assert.Contains("Backing file", blocks, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(null, 4)]
    [InlineData(1, 1)]
    [InlineData(2, 2)]
    public async Task CPUs_are_spread_over_the_configured_sockets(int? said, int sockets)
    {
        // What QEMU itself decides depends on the machine type.
        var cpus = await AskAsync("info hotpluggable-cpus", new VmDefinition(_id, Uuid, [Disk("a", DiskBus.Ide, "")]) { Machine = "pc-i440fx-5.1", Cpus = 4, Sockets = said });
        Assert.Equal(sockets, cpus.Split('\n').Where(line => line.Contains("socket-id", StringComparison.Ordinal)).Distinct().Count());
    }

    [Fact]
    public async Task An_unplugged_NIC_has_no_link_and_each_NIC_keeps_its_slot()
    {
        var definition = new VmDefinition(_id, Uuid, [Disk("a", DiskBus.Ide, "")])
        {
            Nics =
            [
                new NicDefinition(NicDefinition.UserNetwork, "52:54:00:00:00:01") { Options = "bus=pci.0,addr=0x12,bootindex=101" },
                new NicDefinition(NicDefinition.UserNetwork, "52:54:00:00:00:02") { Options = "bus=pci.0,addr=0x13", IsUnplugged = true },
            ],
            Display = "VGA",
            Cpu = "x86-64-v2",
            HasLocalTime = true,
            GenerationId = Uuid,
        };
        foreach (var machine in new[] { "pc", "q35" })
        {
            var cards = await AskAsync("info qtree", definition with { Machine = machine });
            Assert.Contains("addr = 12.0", cards, StringComparison.Ordinal);
            Assert.Contains("addr = 13.0", cards, StringComparison.Ordinal);
        }
    }

    [Theory]
    [InlineData("--snapshot")]
    [InlineData("--incoming")]
    [InlineData("-name")]
    public void An_argument_is_refused_in_every_form_that_QEMU_takes(string argument) => Assert.Contains(argument, QemuArguments.Refusal(["-device", argument]), StringComparison.Ordinal);

    [Fact]
    public void A_refusal_quotes_only_the_forbidden_part_of_an_argument() => Assert.StartsWith(
        """the extra argument '"locking":"off"' is""",
        QemuArguments.Refusal(["-blockdev", """{"driver":"file", "locking": "off"}"""]),
        StringComparison.Ordinal);

    [Theory]
    [InlineData("file.locking=off", "'file.locking' is not one of")]
    [InlineData("serial", "'serial' has no value")]
    public async Task An_option_that_is_not_for_a_disk_is_refused(string options, string reason)
    {
        await using var hypervisor = Make();
        var outcome = await hypervisor.SpawnPausedAsync(new VmDefinition(_id, Uuid, [Disk("a", DiskBus.Ide, options)]), Real.Token(1));
        Assert.Contains(reason, outcome.Detail, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("allow all", null)]
    [InlineData("# allow br0\ninclude more", null)]
    [InlineData("allow br1", "does not allow the bridge br0")]
    [InlineData("allow all\ndeny br0", "denies the bridge br0")]
    public void The_rules_of_the_bridge_helper_are_checked_before_a_start(string rules, string? problem)
    {
        Directory.CreateDirectory(_folder["net/br0"]);
        File.WriteAllText(_folder["more"], "allow br0");
        File.WriteAllText(_folder["bridge.conf"], rules.Replace("more", _folder["more"], StringComparison.Ordinal));
        var access = new BridgeAccess(_folder["bridge.conf"], _folder["net"]);
        Assert.Contains(problem ?? "", access.Problem("br0") ?? "", StringComparison.Ordinal);
        Assert.Equal(problem is null, access.Problem("br0") is null);
        Assert.Contains("no bridge br9", access.Problem("br9"), StringComparison.Ordinal);
        Assert.Equal(TapDevice.IsAvailable, new BridgeAccess(_folder["missing"], _folder["net"]).Problem("br0") is null);
    }

    [Fact]
    public async Task The_driver_reports_the_versioned_machine_type_and_the_guest_CPU()
    {
        await using var hypervisor = Make();
        var capabilities = await hypervisor.CapabilitiesAsync();
        Assert.Matches(@"\Apc-i440fx-\d+\.\d+\z", capabilities.Machine);
        Assert.Matches(@"\Ax86-64-v[23],\+aes,\+pclmulqdq\z", capabilities.Cpu);

        await using var told = new QemuHypervisor(QemuHypervisorTests.Settings(_folder["run"], "pve1") with { Cpu = "EPYC" }, Real.Tools, Real.Time);
        Assert.Equal("EPYC", (await told.CapabilitiesAsync()).Cpu);
    }

    [Theory]
    [InlineData("pc")]
    [InlineData("q35")]
    public async Task An_agent_that_is_added_later_moves_no_device(string machine)
    {
        var guest = new VmDefinition(_id, Uuid, [Disk("a", DiskBus.Virtio, ""), Disk("b", DiskBus.Scsi, "")])
        {
            Machine = machine,
            Nics = [new NicDefinition(NicDefinition.UserNetwork, "52:54:00:00:00:01")],
        };

        var before = await AskAsync("info pci", guest);
        var after = await AskAsync("info pci", guest with { HasAgent = true, IsAgentInSpareSlot = true });

        Assert.ProperSubset(after.Split("  Bus ").ToHashSet(), before.Split("  Bus ").ToHashSet());
    }

    public void Dispose() => _folder.Dispose();

    private static Guid Uuid { get; } = Guid.Parse("6a3ff6a5-6f0a-4e4c-b9c1-0d1c3d6e0101");

    private QemuHypervisor Make() =>
        new(QemuHypervisorTests.Settings(_folder["run"], "pve1") with { Program = "qemu-system-x86_64" }, Real.Tools, Real.Time);

    private VmDisk Disk(string name, DiskBus bus, string options)
    {
        CanaryDisk.Create(_folder[name]);
        return new VmDisk(_folder[name]) { Bus = bus, Options = options };
    }

    private async Task<string> AskAsync(string question, VmDefinition definition)
    {
        await using var hypervisor = Make();
        var spawned = await hypervisor.SpawnPausedAsync(definition with { MemoryMib = 16 }, Real.Token(1));
        Assert.True(spawned.Runs, spawned.Detail);
        try
        {
            using var qmp = await QmpClient.ConnectAsync(_folder["run/vm-101.ops"], Real.Patience, Real.Time, _ => { }, CancellationToken.None);
            var answer = await qmp.ExecuteAsync("human-monitor-command", new System.Text.Json.Nodes.JsonObject { ["command-line"] = question }, Real.Patience, CancellationToken.None);
            return answer!.GetValue<string>();
        }
        finally
        {
            await hypervisor.KillAsync(_id);
        }
    }
}
