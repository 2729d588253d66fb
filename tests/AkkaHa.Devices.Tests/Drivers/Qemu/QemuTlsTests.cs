using AkkaHa.Core.Model;
using AkkaHa.Devices.Drivers.Qemu;
using AkkaHa.Devices.Host.Migration;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Tests.Host.Hypervisors;
using AkkaHa.TestSupport;

namespace AkkaHa.Devices.Tests.Drivers.Qemu;

[Requires("qemu-system-x86_64")]
public sealed class QemuTlsTests : IAsyncLifetime
{
    private static readonly ResourceId Id = ResourceId.Vm(162);
    private static readonly MigrationLimits Limits = new() { Timeout = Real.Patience };

    private readonly TempFolder _folder = new();
    private readonly List<QemuHypervisor> _nodes = [];

    private VmDefinition Guest =>
        new(Id, Guid.Parse("6a3ff6a5-6f0a-4e4c-b9c1-0d1c3d6e0162"), [new VmDisk(_folder["disk"])]) { MemoryMib = 16 };

    public Task InitializeAsync() => File.WriteAllBytesAsync(_folder["disk"], new byte[1 << 20]);

    public async Task DisposeAsync()
    {
        foreach (var node in _nodes)
        {
            await node.KillAsync(Id);
            await node.DisposeAsync();
        }

        _folder.Dispose();
    }

    [Fact]
    public async Task Memory_is_encrypted_on_the_way_to_each_node_that_gives_a_ticket()
    {
        var (one, two, older) = (await RunningAsync(), Node("pve2"), Node("pve3", encrypts: false));

        Assert.False(await IsMovedInTheClearAsync(one, two));
        Assert.False(await IsMovedInTheClearAsync(two, one));
        Assert.True(await IsMovedInTheClearAsync(one, older));
        Assert.False(await IsMovedInTheClearAsync(older, two));
    }

    [Fact]
    public async Task A_source_with_a_certificate_of_another_migration_is_refused_and_keeps_its_guest()
    {
        var (source, target) = (await RunningAsync(), Node("pve2"));
        var incoming = await target.PrepareIncomingAsync(Guest, Real.Token(2), "tcp:127.0.0.1:0");
        var (uri, ticket) = IncomingAddress.Split(incoming.Address!);
        var other = MigrationIdentity.Create().Ticket;
        var wrong = other with { ServerName = ticket!.ServerName, Authority = other.Authority + ticket.Authority };

        var copied = await source.CopyToSwitchOverAsync(Id, IncomingAddress.WithTicket(uri, wrong), Limits, _ => { });

        // The socket's buffer can take all of so small a guest before the refusal arrives.
        if (copied.Stage == MigrationStage.AtSwitchOver)
            copied = await source.CancelMigrationAsync(Id);
        Assert.True(copied.Stage == MigrationStage.Failed, copied.Detail);
        Assert.Equal(RunState.Running, Assert.Single(await source.ListAsync()).State);
        await Real.EventuallyAsync(
            () => File.ReadAllText(_folder["pve2/vm-162.log"]),
            log => log.Contains("certificate", StringComparison.OrdinalIgnoreCase),
            "the destination's refusal");
    }

    private QemuHypervisor Node(string name, bool encrypts = true)
    {
        var settings = QemuHypervisorTests.Settings(_folder[name], name) with
        {
            EncryptsIncoming = () => encrypts,
            User = "auto",
            Sandbox = true,
        };
        _nodes.Add(new QemuHypervisor(settings, Real.Tools, Real.Time));
        return _nodes[^1];
    }

    private async Task<QemuHypervisor> RunningAsync()
    {
        var node = Node("pve1");
        var started = await node.SpawnPausedAsync(Guest, Real.Token(1));
        Assert.True(started.Runs, started.Detail);
        Assert.True((await node.ContinueAsync(Id)).Runs);
        return node;
    }

    private async Task<bool> IsMovedInTheClearAsync(QemuHypervisor source, QemuHypervisor target)
    {
        var port = Ports.Free();
        using var wiretap = new Wiretap(port);
        var incoming = await target.PrepareIncomingAsync(Guest, Real.Token(2), $"tcp:127.0.0.1:{port}");
        Assert.True(incoming.Address is not null, incoming.Outcome.Detail);
        var tapped = incoming.Address.Replace("127.0.0.1", Wiretap.Host, StringComparison.Ordinal);
        var copied = await source.CopyToSwitchOverAsync(Id, tapped, Limits, _ => { });
        Assert.True(copied.Stage == MigrationStage.AtSwitchOver, copied.Detail);
        Assert.Equal(MigrationStage.Completed, (await source.CompleteAsync(Id)).Stage);
        await Real.EventuallyAsync(() => target.ListAsync(), all => all is [{ State: RunState.Arrived }], "the arrival");
        Assert.True((await target.ContinueAsync(Id)).Runs);
        await source.KillAsync(Id);
        return wiretap.HasSeenMemory;
    }
}
