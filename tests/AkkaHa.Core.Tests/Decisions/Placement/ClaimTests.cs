using AkkaHa.Core.Decisions.Protection;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Guests;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Tests.Decisions.Placement;

/// <summary>Room for what only one guest can have, and for unmanaged guests.</summary>
public class ClaimTests
{
    private static readonly Claim _pages = Claim.HugePages(2048, 32);

    private readonly Cluster _cluster = new(3, memoryMib: 1024);
    private readonly Dictionary<NodeName, StandbyStatus> _standby = [];

    public ClaimTests() => _cluster.Amend = report => report with
    {
        Drivers = ["libvirt"],
        Standby = _standby.GetValueOrDefault(report.Session.Node, StandbyStatus.None),
    };

    [Theory]
    [InlineData("127.0.0.1", "127.0.0.1", "pve3")]
    [InlineData("0.0.0.0", "10.0.0.1", "pve3")]
    [InlineData("10.0.0.1", "::", "pve3")]
    [InlineData("10.0.0.1", "127.0.0.1", "pve2")]
    public void A_failover_avoids_the_node_on_which_its_port_is_taken(string own, string other, string target)
    {
        _cluster.Add(1, Guest(1, Claim.Port(5901, own)), on: 1).Add(2, Guest(2, Claim.Port(5901, other)), on: 2)
            .Add(3, on: 3).Add(4, on: 3).Run();

        _cluster.Kill(1);

        Assert.Equal(target, _cluster.Run().Where(1));
    }

    [Fact]
    public void Two_guests_do_not_count_on_the_same_huge_pages()
    {
        Supply(_pages.Name, 64, 40, 0);
        _cluster.Add(1, Guest(1, _pages), on: 1).Add(2, Guest(2, _pages), on: 1).Run();

        var plan = _cluster.IfFails(1);

        Assert.Equal([Cluster.Node(2), null], plan.Moves.Select(move => move.Verdict.Target));
        Assert.Contains(
            "pve2: it has 8 huge pages of 2048 KiB left and the guest needs 32", plan.Moves[1].Why,
            StringComparison.Ordinal);
    }

    [Fact]
    public void A_guest_without_huge_pages_cannot_use_their_memory()
    {
        Supply(Claim.SmallPages, 1024, 32, 1024);
        _cluster.Add(1, Guest(1), on: 1).Add(2, Guest(2, _pages), on: 1).Run();

        _cluster.Kill(1);

        Assert.Equal(("pve3", "pve2"), (_cluster.Run().Where(1), _cluster.Where(2)));
    }

    [Fact]
    public void Admission_refuses_a_guest_that_takes_the_device_of_the_last_target()
    {
        var device = Claim.Pci("03:00.0");
        _cluster.Add(1, Guest(1, device), on: 1).Add(2, Guest(2, device), on: 2).Run();
        _cluster.Change(state => state with { Options = state.Options with { AdmissionControl = true } });

        var refusal = Admission(Guest(3, device));

        Assert.Contains("needs the PCI device 0000:03:00.0 there too", refusal, StringComparison.Ordinal);
        Assert.Null(Admission(Guest(3, Claim.Pci("04:00.0"))));
    }

    [Fact]
    public void An_expendable_guest_yields_its_device()
    {
        var device = Claim.Usb("046d:c52b");
        _cluster.Add(1, Guest(1, device), on: 1).Add(2, Guest(2, device) with { IsExpendable = true }, on: 2)
            .Add(3, Guest(3, device), on: 3).Run();

        _cluster.Kill(1);

        Assert.Equal(("pve2", null), (_cluster.Run().Where(1), _cluster.Where(2)));
    }

    [Theory]
    [InlineData(1000, "")]
    [InlineData(64, "-device vfio-pci,host=03:00.0")]
    public void A_failover_avoids_the_node_that_an_unmanaged_guest_has_filled(int memoryMib, string arguments)
    {
        var unmanaged = new ForeignGuest(Guid.Empty, memoryMib, 1) { Claims = QemuClaims.Of(arguments.Split(' ')) };
        _cluster.Foreign[Cluster.Node(2)] = ForeignLoad.Of([unmanaged]);
        _cluster.Add(1, Guest(1, Claim.Pci("0000:03:00.0")), on: 1).Add(3, on: 3).Add(4, on: 3).Run();

        _cluster.Kill(1);

        Assert.Equal("pve3", _cluster.Run().Where(1));
    }

    [Fact]
    public void A_guest_that_is_being_added_counts_once()
    {
        var (first, second) = (Guest(1, _pages) with { MemoryMib = 500 }, Guest(2, _pages) with { MemoryMib = 500 });
        Supply(_pages.Name, 64, 32, 0);
        _cluster.Foreign[Cluster.Node(2)] = ForeignLoad.Of([new(second.Uuid, 500, 1)]);
        _cluster.Add(1, first, on: 1).Run();
        _cluster.Change(state => state with { Options = state.Options with { AdmissionControl = true } });

        Assert.Null(Admission(second));
    }

    [Theory]
    [InlineData("-vnc :1", "TCP port 5901")]
    [InlineData("-vnc [::1]:2,password=on", "TCP port 5902")]
    [InlineData("-vnc :1,to=9", "")]
    [InlineData("-spice port=5930,addr=10.0.0.1", "TCP port 5930")]
    [InlineData("-serial telnet::4555,server,nowait", "TCP port 4555")]
    [InlineData("-serial tcp:logs:4555", "")]
    [InlineData("-serial /dev/ttyUSB0 -serial /dev/null", "device /dev/ttyUSB0")]
    [InlineData("-chardev socket,id=a,path=/run/a,server=on", "socket /run/a")]
    [InlineData("-nic user,hostfwd=tcp::2222-:22,hostfwd=udp::53-:53", "TCP port 2222")]
    [InlineData("-netdev tap,id=n,ifname=tap7", "interface tap7")]
    [InlineData("-device usb-host,vendorid=0x46d,productid=0xC52B", "USB device 046d:c52b")]
    [InlineData("-device {\"driver\":\"vfio-pci\",\"host\":\"0000:03:00.0\",\"id\":\"h\"}", "PCI device 0000:03:00.0")]
    [InlineData("-device vhost-vsock-pci,guest-cid=3", "vsock address 3")]
    public void Arguments_for_QEMU_make_claims(string arguments, string names)
    {
        var guest = Cluster.Definition(1) with { Hardware = new() { ExtraArguments = [.. arguments.Split(' ')] } };

        Assert.Equal(names, string.Join(", ", ClaimSet.Of(guest).All.Select(claim => claim.Name)));
    }

    private static ResourceDefinition Guest(int number, params Claim[] claims) =>
        Cluster.Definition(number) with { Driver = new("libvirt") { Claims = ClaimSet.Of(claims) } };

    private string? Admission(ResourceDefinition guest) => AdmissionControl.Refusal(
        _cluster.State, [new AddResource(guest, RequestedState.Started)], _cluster.Seen(), _cluster.Settings);

    private void Supply(string name, params long[] amounts)
    {
        foreach (var (index, amount) in amounts.Index())
            _standby[Cluster.Node(index + 1)] = new() { Supplies = StandbyStatus.None.Supplies.Add(name, amount) };
    }
}
