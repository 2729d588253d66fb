using AkkaHa.Core.Model;
using AkkaHa.Devices.Drills.Canary;
using AkkaHa.Devices.Drivers.Libvirt;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Inventory;

namespace AkkaHa.Devices.Tests.Drivers.Libvirt;

/// <summary>A managed domain whose name virsh or QEMU could misread, beside an unmanaged one that is paused.</summary>
[Collection(LibvirtCollection.Name)]
[Trait("Tier", "System")]
[Requires("root", "libvirtd", "virsh", "qemu-system-x86_64")]
public sealed class DomainNameTests(LibvirtDaemons daemons) : IAsyncLifetime
{
    private const string Source = "pve1";
    private const string Target = "pve2";
    private const string NeighborsId = "ID";
    private const string NeighborsUuid = "UUID";

    private readonly TempFolder _folder = new();
    private readonly Guid _uuid = Guid.NewGuid();
    private readonly Guid _neighbor = Guid.NewGuid();
    private LibvirtHypervisor _source = null!;
    private LibvirtHypervisor _target = null!;

    public async Task InitializeAsync() => (_source, _target) = (await DriverAsync(Source), await DriverAsync(Target));

    public async Task DisposeAsync()
    {
        await _source.DisposeAsync();
        await _target.DisposeAsync();
        var cleanup = $"destroy {_neighbor}; undefine {_neighbor}; destroy {_uuid}; undefine {_uuid} --managed-save";
        foreach (var node in new[] { Source, Target })
            await Real.Tools.RunAsync(new("virsh", ["-c", daemons.UriOf(node), cleanup], Real.Patience));
        _folder.Dispose();
    }

    [Theory]
    [InlineData("mail,old")]
    [InlineData("guest=mail")]
    [InlineData("--domain=mail")]
    [InlineData("le «café» d'Ana 'neu'")]
    [InlineData(NeighborsId)]
    [InlineData(NeighborsUuid)]
    public async Task A_guest_is_started_listed_reset_and_stopped_without_its_neighbor(string name)
    {
        var guest = await StartAsync(name);
        Assert.Equal(RunState.Running, Assert.Single(await _source.ListAsync()).State);

        await Real.EventuallyAsync(() => Canary?.Boots, boots => boots == 1, "its boot");
        Assert.Null(await _source.ResetAsync(guest.Id));
        await Real.EventuallyAsync(() => Canary?.Boots, boots => boots == 2, "its second boot");
        Assert.Equal(StopVerdict.Stopped, (await _source.StopAsync(guest.Id, Real.Patience)).Verdict);

        Assert.Equal("paused", await VirshAsync(Source, "domstate", $"{_neighbor}"));
    }

    [Theory]
    [InlineData("mail,old")]
    [InlineData(NeighborsId)]
    public async Task A_guest_migrates_without_its_neighbor(string name)
    {
        // libvirt refuses to migrate a guest with a local disk.
        var guest = await StartAsync(name, hasDisk: false);
        var incoming = await _target.PrepareIncomingAsync(guest, Real.Token(5), "tcp:127.0.0.1:0");
        Assert.True(incoming.Address is not null, incoming.Outcome.Detail);

        var copied = await _source.CopyToSwitchOverAsync(guest.Id, incoming.Address, new MigrationLimits(), _ => { });

        Assert.True(copied.Stage == MigrationStage.AtSwitchOver, copied.Detail);
        // Not earlier, because both nodes see the same processes.
        _target.Know([GuestTraits.Of(guest)]);
        Assert.Equal(RunState.Arrived, Assert.Single(await _target.ListAsync()).State);
        Assert.Equal("paused", await VirshAsync(Source, "domstate", $"{_neighbor}"));
    }

    [Theory]
    [InlineData("mail2", false)]
    [InlineData("mail; reboot", true)]
    [InlineData(NeighborsUuid, true)]
    public async Task A_suggested_command_has_the_UUID_unless_the_name_is_plain(string name, bool hasUuid)
    {
        await StartAsync(name);

        await VirshAsync(Source, "managedsave", $"{_uuid}");

        var saved = await Real.EventuallyAsync(
            async () => (await _source.ListAsync()).SingleOrDefault()?.Operation?.Text,
            text => text?.Contains("virsh start", StringComparison.Ordinal) == true,
            "its save");
        Assert.EndsWith($"(virsh start {(hasUuid ? _uuid : name)})", saved, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_domain_that_is_named_after_the_UUID_of_a_new_guest_is_not_taken_for_it()
    {
        await VirshAsync(Source, "define", Xml("mail", _uuid));
        await VirshAsync(Target, "define", Xml($"{_uuid}", _neighbor));
        var added = (await _source.HandOverAsync(_uuid, HandOverStep.Hold)).Guest!;

        await _target.Definitions.DefineAsync(added, default);

        Assert.Equal("shut off", await VirshAsync(Target, "domstate", $"{_neighbor}"));
        Assert.Equal("mail", await VirshAsync(Target, "domname", $"{_uuid}"));
    }

    private CanaryState? Canary => CanaryDisk.Read(_folder["disk"]).State;

    private async Task<VmDefinition> StartAsync(string name, bool hasDisk = true)
    {
        await VirshAsync(Source, "create", Xml("mail", _neighbor), "--paused");
        name = name switch
        {
            NeighborsId => await VirshAsync(Source, "domid", $"{_neighbor}"),
            NeighborsUuid => $"{_neighbor}",
            _ => name,
        };
        CanaryDisk.Create(_folder["disk"]);
        var disk = $"<disk><driver cache='none'/><source file='{_folder["disk"]}'/><target dev='hda'/></disk>";
        await VirshAsync(Source, "define", Xml(name, _uuid, hasDisk ? disk : ""));
        var added = (await _source.HandOverAsync(_uuid, HandOverStep.Hold)).Guest!;
        var guest = new VmDefinition(added.Id, _uuid, []) { Driver = added.Driver };
        _source.Know([GuestTraits.Of(guest)]);
        _source.Definitions.Know([added]);
        _target.Definitions.Know([added]);
        var spawned = await _source.SpawnPausedAsync(guest, Real.Token(4));
        var resumed = await _source.ContinueAsync(guest.Id);
        Assert.True(resumed.Runs, $"{spawned.Detail} {resumed.Detail}");
        return guest;
    }

    private string Xml(string name, Guid uuid, string devices = "") => _folder.Write($"{uuid}.xml", $"""
        <domain type='qemu'><name>{name}</name><uuid>{uuid}</uuid><memory unit='MiB'>16</memory>
        <os><type machine='pc'>hvm</type></os><features><acpi/></features><devices>{devices}</devices></domain>
        """);

    private async Task<string> VirshAsync(string node, params string[] arguments) =>
        (await Real.RunAsync("virsh", ["-c", daemons.UriOf(node), .. arguments])).Output.Trim();

    private async Task<LibvirtHypervisor> DriverAsync(string node)
    {
        await daemons.ReadyAsync(node);
        var settings = new LibvirtSettings(new NodeName(node), daemons.UriOf(node), _folder[node])
        {
            MigrationUri = daemons.UriOf(node),
            Timeouts = new() { Command = Real.Patience },
        };
        return new(settings, Real.Tools, Real.Time);
    }
}
