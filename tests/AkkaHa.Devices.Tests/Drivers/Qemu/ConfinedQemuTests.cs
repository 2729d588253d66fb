using System.IO.Pipelines;
using System.Net.Sockets;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Drills.Canary;
using AkkaHa.Devices.Drivers.Qemu;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Inventory.Qmp;
using AkkaHa.Devices.Tests.Host.Hypervisors;
using AkkaHa.Devices.Tests.Linux.Network;

namespace AkkaHa.Devices.Tests.Drivers.Qemu;

/// <summary>QEMU as a node runs it by default. All files are in a directory that only root can enter.</summary>
[Trait("Tier", "System")]
public sealed class ConfinedQemuTests : IAsyncLifetime
{
    private static readonly ResourceId _id = ResourceId.Vm(101);

    private readonly TempFolder _folder = new();
    private readonly List<QemuHypervisor> _nodes = [];

    private VmDefinition Guest => new(
        _id, Guid.Parse("6a3ff6a5-6f0a-4e4c-b9c1-0d1c3d6e0177"), [new VmDisk(_folder["d.raw"]) { Bus = DiskBus.Ide }])
    {
        MemoryMib = 16,
    };

    public Task InitializeAsync()
    {
        CanaryDisk.Create(_folder["d.raw"]);
        return Task.CompletedTask;
    }

    public async Task DisposeAsync()
    {
        foreach (var node in _nodes)
        {
            await node.KillAsync(_id);
            await node.DisposeAsync();
        }

        _folder.Dispose();
    }

    [NamespacesFact]
    public async Task An_unprivileged_guest_migrates_back_and_forth_over_TLS_with_an_overlay()
    {
        await Real.RunAsync("qemu-img", "create", "-f", "qcow2", _folder["base"], "1M");
        await Real.RunAsync("qemu-img", "create", "-f", "qcow2", "-b", _folder["base"], "-F", "qcow2", _folder["top"]);
        var guest = Guest with { Disks = [.. Guest.Disks, new VmDisk(_folder["top"]) { Format = DiskFormat.Qcow2 }] };
        var tls = await QemuMigrationTests.CertificatesAsync(_folder["tls"]);
        var (one, two) = (Node("pve1", tls), Node("pve2", tls));
        await StartAsync(one, guest);

        foreach (var (source, target) in new[] { (one, two), (two, one) })
        {
            var status = await StatusAsync(source);
            Assert.DoesNotContain("Uid:\t0\t", status, StringComparison.Ordinal);
            Assert.Contains("CapPrm:\t0000000000000000", status, StringComparison.Ordinal);
            Assert.Contains("Seccomp:\t2", status, StringComparison.Ordinal);
            await MigrateAsync(source, target, guest);
            var counter = Counter();
            await Real.EventuallyAsync(Counter, now => now > counter, "a write after the migration");
        }

        long Counter() => CanaryDisk.Read(_folder["d.raw"]).State?.Counter ?? 0;
    }

    [NamespacesFact]
    public async Task A_guest_with_a_drive_of_its_own_keeps_root()
    {
        var node = Node("pve1");
        await StartAsync(node, Guest with { ExtraArguments = ["-drive", "if=none,file=null-co://,format=raw"] });

        Assert.Contains("Uid:\t0\t", await StatusAsync(node), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_user_who_does_not_exist_is_not_replaced_by_root()
    {
        var outcome = await Node("pve1", user: "no-such-user").SpawnPausedAsync(Guest, Real.Token(1));

        Assert.Contains("has no user 'no-such-user'", outcome.Detail, StringComparison.Ordinal);
    }

    [NamespacesFact]
    public async Task A_NIC_is_a_port_of_its_bridge_for_as_long_as_the_guest_lives()
    {
        var (node, bridge) = (Node("pve1"), $"akq{Environment.ProcessId}");
        var ports = $"/sys/class/net/{bridge}/brif";
        await Real.RunAsync("ip", "link", "add", bridge, "mtu", "9000", "type", "bridge");
        try
        {
            await StartAsync(node, Guest with { Nics = [new NicDefinition(bridge, "52:54:00:00:00:01")] });

            var tap = Path.GetFileName(Assert.Single(Directory.GetFileSystemEntries(ports)));
            var link = await Real.RunAsync("ip", "-o", "link", "show", tap);
            Assert.Matches("UP,LOWER_UP> mtu 9000 .*link/ether fe:", link.Output);
            await node.KillAsync(_id);
            await Real.EventuallyAsync(() => Directory.GetFileSystemEntries(ports), left => left is [], "its removal");
        }
        finally
        {
            await Real.RunAsync("ip", "link", "del", bridge);
        }
    }

    [Fact]
    public async Task The_console_carries_keys_and_output_until_the_escape_key()
    {
        // Waits for a byte on COM1, and sends the next one back.
        byte[] echo = [0xBA, 0xFD, 0x03, 0xEC, 0xA8, 0x01, 0x74, 0xFB, 0xB2, 0xF8, 0xEC, 0x40, 0xEE, 0xEB, 0xF1];
        await File.WriteAllBytesAsync(_folder["d.raw"], [.. echo, .. new byte[495], 0x55, 0xAA, .. new byte[1048064]]);
        await StartAsync(Node("pve1"), Guest);
        var (files, keys, screen) = (new GuestFiles(_folder["pve1"], "vm-101"), new Pipe(), new Pipe());
        using var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        await socket.ConnectAsync(new UnixDomainSocketEndPoint(files.Console));
        var session = SerialConsole.RelayAsync(socket, keys.Reader.AsStream(), screen.Writer.AsStream(), default);

        await keys.Writer.WriteAsync("HAL"u8.ToArray());
        var shown = new byte[3];
        await screen.Reader.AsStream().ReadExactlyAsync(shown).AsTask().WaitAsync(Real.Patience);
        await keys.Writer.WriteAsync(new byte[] { 0x1D });

        Assert.Equal("IBM"u8.ToArray(), shown);
        Assert.True(await session.WaitAsync(Real.Patience));
        await Real.EventuallyAsync(() => File.ReadAllText(files.Serial), log => log == "IBM", "the log");
    }

    [Fact]
    public async Task The_source_of_a_migration_exits_cleanly()
    {
        var (source, guest) = (Node("pve1"), Guest with { HasAgent = true, IsAgentInSpareSlot = true });
        await StartAsync(source, guest);
        var reason = new TaskCompletionSource<string?>();
        using var monitor = await QmpClient.ConnectAsync(_folder["pve1/vm-101.ops"], Real.Patience, Real.Time, e =>
        {
            if (e.Name == "SHUTDOWN")
                reason.TrySetResult((string?)e.Data["reason"]);
        });

        await MigrateAsync(source, Node("pve2"), guest);

        Assert.Equal("host-qmp-quit", await reason.Task.WaitAsync(Real.Patience));
    }

    [Fact]
    public async Task A_guest_is_not_sent_to_a_copy_whose_agent_is_in_another_slot()
    {
        var (source, guest) = (Node("pve1"), Guest with { HasAgent = true });
        await StartAsync(source, guest with { IsAgentInSpareSlot = true });

        var outcome = await CopyAsync(source, Node("pve2"), guest, new MigrationLimits(), _ => { });

        Assert.Contains("another PCI address", outcome.Detail, StringComparison.Ordinal);
        Assert.Equal(RunState.Running, Assert.Single(await source.ListAsync()).State);
    }

    [Fact]
    public async Task A_busy_guest_is_throttled_until_it_converges()
    {
        BusyDisk.Create(_folder["d.raw"]);
        var (source, progress) = (Node("pve1"), new List<MigrationProgress>());
        await StartAsync(source, Guest);
        await BusyDisk.BootedAsync(_folder["pve1/vm-101.serial"]);

        var outcome = await CopyAsync(source, Node("pve2"), Guest, BusyDisk.Limits, progress.Add);

        Assert.True(outcome.Stage == MigrationStage.AtSwitchOver, outcome.Detail);
        Assert.Contains(progress, step => step is { ThrottlePercent: > 0, RaisedDowntime: not null });
    }

    private static async Task StartAsync(QemuHypervisor node, VmDefinition guest)
    {
        var spawned = await node.SpawnPausedAsync(guest, Real.Token(1));
        Assert.True(spawned.Runs, spawned.Detail);
        Assert.True((await node.ContinueAsync(_id)).Runs);
    }

    private static async Task<string> StatusAsync(QemuHypervisor node) =>
        await File.ReadAllTextAsync($"/proc/{Assert.Single(await node.ListAsync()).ProcessId}/status");

    private static async Task<MigrationOutcome> CopyAsync(
        QemuHypervisor from, QemuHypervisor to, VmDefinition guest, MigrationLimits limits, Action<MigrationProgress> show)
    {
        var incoming = await to.PrepareIncomingAsync(guest, Real.Token(2), "tcp:127.0.0.1:0");
        Assert.True(incoming.Address is not null, incoming.Outcome.Detail);
        return await from.CopyToSwitchOverAsync(_id, incoming.Address, limits, show);
    }

    private static async Task MigrateAsync(QemuHypervisor source, QemuHypervisor target, VmDefinition guest)
    {
        var copied = await CopyAsync(source, target, guest, new MigrationLimits(), _ => { });
        Assert.True(copied.Stage == MigrationStage.AtSwitchOver, copied.Detail);
        Assert.Equal(MigrationStage.Completed, (await source.CompleteAsync(_id)).Stage);
        Assert.True((await source.KillAsync(_id)).IsGone);
        await Real.EventuallyAsync(() => target.ListAsync(), all => all is [{ State: RunState.Arrived }], "the arrival");
        var continued = await target.ContinueAsync(_id);
        Assert.True(continued.Runs, continued.Detail);
    }

    private QemuHypervisor Node(string name, string? tls = null, string user = QemuUser.Auto)
    {
        var plain = QemuHypervisorTests.Settings(_folder[name], name);
        var settings = plain with { User = user, Sandbox = true, MigrationTlsDirectory = tls };
        _nodes.Add(new QemuHypervisor(settings, Real.Tools, Real.Time));
        return _nodes[^1];
    }
}
