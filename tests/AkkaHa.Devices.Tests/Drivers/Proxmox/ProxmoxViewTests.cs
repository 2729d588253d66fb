using AkkaHa.Core.Model;
using AkkaHa.Devices.Drivers.Proxmox;
using AkkaHa.Devices.Inventory.Proxmox;

namespace AkkaHa.Devices.Tests.Drivers.Proxmox;

/// <summary>Other nodes change pmxcfs between the reads of its list of guests and of their configurations.</summary>
[Trait("Tier", "Quick")]
public sealed class ProxmoxViewTests : IDisposable
{
    private static readonly ResourceId Guest = ResourceId.Vm(100);

    private readonly TempFolder _folder = new();
    private readonly ProxmoxHost _host;

    public ProxmoxViewTests()
    {
        _host = new(_folder.Path);
        foreach (var node in "abc")
            Directory.CreateDirectory(_folder[$"etc/pve/nodes/{node}/qemu-server"]);
        _folder.Write("etc/pve/.members", """{"nodename": "a"}""");
        _folder.Write("etc/pve/.vmlist", """{"ids": {"100": {"node": "a", "type": "qemu", "version": 1}}}""");
    }

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void A_configuration_that_has_just_moved_is_read_at_its_new_node()
    {
        File.WriteAllText(_host.ConfigOf(Guest, "c"), "lock: migrate\n");

        var config = ProxmoxView.Read(_host).Guests[Guest];

        Assert.Equal(("c", "migrate"), (config.Node, config.Lock));
    }

    [Fact]
    public void A_guest_that_is_still_listed_never_counts_as_removed() =>
        Assert.Contains("100.conf", Assert.Throws<IOException>(() => ProxmoxView.Read(_host)).Message);
}
