using System.Net;
using System.Net.Sockets;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Drivers.Qemu;
using AkkaHa.Devices.Host;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Inventory;
using AkkaHa.Devices.Linux.Network;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Tests.Drivers.Qemu;
using AkkaHa.Devices.Tests.Host.Hypervisors;
using AkkaHa.Devices.Tests.Linux.Network;

namespace AkkaHa.Devices.Tests.Inventory;

/// <summary>A guest has exited, and the kernel still buffers its writes to a network disk.</summary>
[Requires("qemu-system-x86_64")]
public sealed class UnsentWritesTests : IDisposable
{
    private static readonly ResourceId Id = ResourceId.Vm(4717);
    private static readonly Guid Uuid = Guid.Parse("6a3ff6a5-6f0a-4e4c-b9c1-0d1c3d6e4717");

    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [NamespacesFact]
    public async Task An_unsent_write_is_dropped_before_the_node_reports_the_guest_as_gone()
    {
        foreach (var address in Socket.OSSupportsIPv6 ? [IPAddress.Loopback, IPAddress.IPv6Loopback] : new[] { IPAddress.Loopback })
        {
            using var storage = new StalledStorage(address);
            await using var host = Host();

            Assert.Null(await host.SearchAsync(new VmDefinition(Id, Uuid, [new VmDisk(storage.Disk)]), isPlaced: true));

            Assert.False(await storage.GetsAllAsync());
        }
    }

    [NamespacesFact]
    public async Task An_unsent_write_is_dropped_at_lease_expiry()
    {
        using var storage = new StalledStorage(IPAddress.Loopback);
        await using var host = Host();
        host.Know([new GuestTraits(Id, Uuid, [storage.Disk])]);

        Assert.True((await host.CloseGateAsync("lease ended", Real.Patience)).AllDead);

        Assert.False(await storage.GetsAllAsync());
    }

    [NamespacesFact]
    public async Task An_unsent_write_to_the_port_of_a_moved_disk_is_dropped()
    {
        using var listener = StalledStorage.Listen(IPAddress.Loopback);
        await using var host = Host();
        host.Know([new GuestTraits(Id, Uuid, [_folder["old.raw"]])]);
        using var copy = ChildProcess.Start(new ChildOptions(
            "qemu-system-x86_64", ["-S", "-nodefaults", "-display", "none", "-uuid", Uuid.ToString(), "-serial", $"tcp:{listener.LocalEndPoint}"]));
        using var connection = await listener.AcceptAsync().WaitAsync(Real.Patience);
        await host.FindStrangersAsync();
        await copy.Process.KillAndWaitAsync(Real.Patience, Real.Time);
        using var storage = new StalledStorage(listener);

        // As the watchdog's feeder does it.
        Assert.True(LiveGuests.AreWritesOver(new TraitFile(_folder["run"]).Read()));

        Assert.False(await storage.GetsAllAsync());
    }

    [NamespacesFact]
    public async Task An_unsent_write_in_the_network_namespace_of_the_guest_is_dropped()
    {
        var name = $"akkaha-unsent-{Environment.ProcessId}";
        await Real.RunAsync("ip", "netns", "add", name);
        StalledStorage? storage = null;
        try
        {
            await Real.RunAsync("ip", "-n", name, "link", "set", "lo", "up");
            NetworkNamespaces.Within($"/run/netns/{name}", () => storage = new StalledStorage(IPAddress.Loopback));
            await using var host = Host();

            Assert.Null(await host.SearchAsync(new VmDefinition(Id, Uuid, [new VmDisk(storage!.Disk)]), isPlaced: true));

            Assert.False(await storage.GetsAllAsync());
        }
        finally
        {
            storage?.Dispose();
            await Real.RunAsync("ip", "netns", "delete", name);
        }
    }

    [Fact]
    public async Task Data_from_another_program_to_another_port_still_arrives()
    {
        using var other = new StalledStorage(IPAddress.Loopback);

        Assert.True(UnsentWrites.Drop([new GuestTraits(Id, Uuid, ["nbd://127.0.0.1/vm-4717", "/mnt/vm/ssh.raw"])]));

        Assert.True(await other.GetsAllAsync());
    }

    private VmHost Host() => new(new QemuHypervisor(QemuHypervisorTests.Settings(_folder["run"], "pve1"), Real.Tools, Real.Time), Real.Time, known: new TraitFile(_folder["run"]));
}
