using AkkaHa.Core.Model;
using AkkaHa.Devices.Drills.Canary;
using AkkaHa.Devices.Drivers.Libvirt;
using AkkaHa.Devices.Drivers.Libvirt.Domains;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Inventory;

namespace AkkaHa.Devices.Tests.Drivers.Libvirt;

/// <summary>A domain that the driver takes from one real libvirt and gives to another.</summary>
[Collection(LibvirtCollection.Name)]
[Trait("Tier", "System")]
[Requires("root", "libvirtd", "virsh", "qemu-system-x86_64")]
public sealed class ManagedDomainTests(LibvirtDaemons daemons) : IAsyncLifetime
{
    private readonly TempFolder _folder = new();
    private readonly Guid _uuid = Guid.NewGuid();
    private LibvirtHypervisor _first = null!;
    private LibvirtHypervisor _second = null!;

    public async Task InitializeAsync() => (_first, _second) = (await DriverAsync("pve1"), await DriverAsync("pve2"));

    public async Task DisposeAsync()
    {
        await _first.DisposeAsync();
        await _second.DisposeAsync();
        foreach (var node in new[] { "pve1", "pve2" })
        {
            await daemons.EmptyAsync(node, "shop");
            await Real.Tools.RunAsync(new("virsh", ["-c", daemons.UriOf(node), "undefine", "shop"], Real.Patience));
        }

        _folder.Dispose();
    }

    [Theory]
    [InlineData("shutdown", GuestExitReason.GuestShutdown)]
    [InlineData("destroy", GuestExitReason.Crashed)]
    [InlineData("SIGTERM", GuestExitReason.Crashed)]
    public async Task A_domain_starts_elsewhere_and_a_shutdown_is_distinguished_from_a_kill(string how, GuestExitReason reason)
    {
        var guest = ForDriver(await AddAsync());
        var exit = new TaskCompletionSource<GuestExit>(TaskCreationOptions.RunContinuationsAsynchronously);
        using var watch = _second.Watch(ended => exit.TrySetResult(ended));
        _second.Know([GuestTraits.Of(guest)]);

        var spawned = await _second.SpawnPausedAsync(guest, Real.Token(4));
        Assert.True(spawned.Guest?.Token == Real.Token(4), spawned.Detail);
        await _second.ContinueAsync(guest.Id);
        await Real.EventuallyAsync(() => CanaryDisk.Read(_folder["disk"]).State?.Counter, n => n > 1, "its writes");
        await (how == "SIGTERM"
            ? Real.RunAsync("sh", "-c", $"kill {spawned.Guest!.ProcessId}")
            : Real.RunAsync("virsh", "-c", daemons.UriOf("pve2"), how, "shop"));

        Assert.Equal(reason, (await exit.Task.WaitAsync(Real.Patience)).Reason);
    }

    [Fact]
    public async Task A_domain_starts_elsewhere_as_it_ran_and_is_defined_there_as_it_was()
    {
        const string Mac = "52:54:00:00:00:01";
        var added = await AddAsync(
            $"<interface type='user'><mac address='{Mac}'/><model type='virtio'/><rom enabled='no'/></interface>",
            "<maxMemory slots='2' unit='MiB'>256</maxMemory><vcpu current='1'>4</vcpu>"
            + "<cpu><numa><cell cpus='0-3' memory='16' unit='MiB'/></numa></cpu>");
        await VirshAsync("pve1", "start", "shop", "--paused");
        var started = (await _first.Definitions.ReadAsync(added, isStopped: false, default))!;
        Assert.Null(DomainBundle.Decode(started.Driver!).LiveEdits);

        const string Module = "<memory model='dimm'><target><size unit='MiB'>32</size><node>0</node></target></memory>";
        await VirshAsync("pve1", "attach-device", "shop", _folder.Write("module", Module));
        await VirshAsync("pve1", $"setvcpus shop 3; domif-setlink shop {Mac} down");
        var changed = (await _first.Definitions.ReadAsync(started, isStopped: false, default))!;
        await VirshAsync("pve1", "destroy", "shop");
        var guest = ForDriver(changed);
        _second.Know([GuestTraits.Of(guest)]);
        var spawned = await _second.SpawnPausedAsync(guest, Real.Token(4));

        Assert.True(spawned.Runs, spawned.Detail);
        Assert.Equal((3, 48), (changed.Cpus, changed.MemoryMib));
        Assert.Matches("(?s)>49152</memory>.*current='3'.*state='down'", await VirshAsync("pve2", "dumpxml", "shop"));
        Assert.Matches("(?s)>16384</memory>.*current='1'", await VirshAsync("pve2", "dumpxml", "shop", "--inactive"));
        Assert.Equal(3, (await _second.Definitions.ReadAsync(changed, isStopped: false, default))!.Cpus);

        await _second.KillAsync(guest.Id);
        var stopped = (await _second.Definitions.ReadAsync(changed, isStopped: true, default))!;
        Assert.Equal((1, 16), (stopped.Cpus, stopped.MemoryMib));
    }

    [Fact]
    public async Task A_stale_definition_is_replaced_and_never_replicated()
    {
        var added = await AddAsync("<graphics type='vnc' passwd='secret'/>");
        await _first.Definitions.DefineAsync(added, default);
        await _second.Definitions.DefineAsync(added, default);
        await VirshAsync("pve2", "desc", "shop", "--config", "edited");
        var read = (await _second.Definitions.ReadAsync(added, isStopped: false, default))!;
        var committed = read with { Driver = read.Driver! with { Revision = 1 } };

        Assert.Null(await _first.Definitions.ReadAsync(committed, isStopped: false, default));
        await _first.Definitions.ReleaseAsync([committed], default);

        var xml = await VirshAsync("pve1", "dumpxml", "shop", "--security-info");
        Assert.Matches("(?s)edited.*passwd='secret'", xml);
        Assert.DoesNotContain("metadata", xml, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_check_names_all_that_a_host_lacks()
    {
        var guest = ForDriver(await AddAsync(
            """
            <interface type='bridge'><source bridge='nobr0'/><filterref filter='no-filter'/></interface>
            <interface type='network'><source network='no-net'/></interface>
            <disk type='file' device='cdrom'><source file='/no/such.iso'/><target dev='hdc'/></disk>
            <hostdev type='usb'><source><vendor id='0xdead'/><product id='0xbeef'/></source></hostdev>
            <hostdev type='pci'><source><address domain='0x7fff' bus='1' slot='2' function='3'/></source></hostdev>
            """,
            "<cpu check='partial'><model>Skylake-Server</model></cpu>"));

        // The model counts once its trial has failed.
        var problem = await Real.EventuallyAsync(
            async () => (await _second.CheckAsync([guest]))[guest.Id],
            found => found.Contains("Skylake", StringComparison.Ordinal), "the finding on the CPU model");

        string[] missing = ["nobr0", "no-filter", "no-net", "/no/such.iso", "dead:beef", "7fff:01:02.3"];
        Assert.All(missing, name => Assert.Contains(name, problem, StringComparison.Ordinal));
    }

    private static VmDefinition ForDriver(ResourceDefinition guest) =>
        new(guest.Id, guest.Uuid, []) { Driver = guest.Driver };

    private async Task<ResourceDefinition> AddAsync(string devices = "", string cpu = "")
    {
        CanaryDisk.Create(_folder["disk"]);
        await File.WriteAllTextAsync(_folder["xml"], $"""
            <domain type='qemu'><name>shop</name><uuid>{_uuid}</uuid><memory unit='MiB'>16</memory>{cpu}
            <os><type machine='pc'>hvm</type></os><features><acpi/></features><devices>{devices}
            <disk type='file'><driver cache='none'/><source file='{_folder["disk"]}'/><target dev='hda'/></disk>
            </devices></domain>
            """);
        await VirshAsync("pve1", "define", _folder["xml"]);
        var held = await _first.HandOverAsync(_uuid, HandOverStep.Hold);
        Assert.Null(held.Problem);
        return held.Guest!;
    }

    private async Task<string> VirshAsync(string node, params string[] arguments) =>
        (await Real.RunAsync("virsh", ["-c", daemons.UriOf(node), .. arguments])).Output;

    private async Task<LibvirtHypervisor> DriverAsync(string node)
    {
        await daemons.ReadyAsync(node);
        var settings = new LibvirtSettings(new NodeName(node), daemons.UriOf(node), _folder[node]);
        return new(settings with { Timeouts = new() { Command = Real.Patience } }, Real.Tools, Real.Time);
    }
}
