using AkkaHa.Core.Model;
using AkkaHa.Devices.Drivers.Libvirt;
using AkkaHa.Devices.Drivers.Libvirt.Domains;
using AkkaHa.Devices.Host.Hypervisors;

namespace AkkaHa.Devices.Tests.Drivers.Libvirt;

/// <summary>A stopped domain whose host is backed up on Monday, and which changes on Tuesday.</summary>
[Collection(LibvirtCollection.Name)]
[Requires("root", "libvirtd", "virsh", "qemu-system-x86_64", "swtpm", Firmware)]
public sealed class DomainRevisionTests(LibvirtDaemons daemons) : IAsyncLifetime
{
    private const string Firmware = "/usr/share/OVMF/OVMF_CODE_4M.fd";
    private const string Node = "pve1";

    private readonly TempFolder _folder = new();
    private readonly Guid _uuid = Guid.NewGuid();
    private LibvirtHypervisor _driver = null!;
    private ResourceDefinition _committed = null!;

    private LibvirtSettings Settings => new(new NodeName(Node), daemons.UriOf(Node), _folder[Node]);

    private string Root => $"/proc/{daemons.ProcessOf(Node)}/root";

    private string Definition => $"{Root}/etc/libvirt/qemu/aged.xml";

    private string Tpm => $"{Root}/var/lib/libvirt/swtpm/{_uuid}/tpm2/tpm2-00.permall";

    private IDefinitionRollback Rollback => (IDefinitionRollback)_driver.Definitions;

    public async Task InitializeAsync()
    {
        await daemons.ReadyAsync(Node);
        _driver = new LibvirtHypervisor(Settings, Real.Tools, Real.Time);
        await Real.RunAsync("qemu-img", "create", "-f", "qcow2", _folder["disk"], "1M");
        await File.WriteAllTextAsync(_folder["monday.xml"], $"""
            <domain type='qemu'><name>aged</name><uuid>{_uuid}</uuid><memory unit='MiB'>16</memory>
            <os><type machine='pc'>hvm</type><loader readonly='yes' type='pflash'>{Firmware}</loader>
            <nvram>{_folder["nvram"]}</nvram></os><features><acpi/></features><devices>
            <disk type='file'><driver type='qcow2'/><source file='{_folder["disk"]}'/><target dev='hda'/></disk>
            <tpm><backend type='emulator' version='2.0'/></tpm></devices></domain>
            """);
        await VirshAsync("define", _folder["monday.xml"]);
        _committed = (await _driver.HandOverAsync(_uuid, HandOverStep.Hold)).Guest!;
        Directory.CreateDirectory(Path.GetDirectoryName(Tpm)!);
        await File.WriteAllTextAsync(Tpm, "monday");
        await File.WriteAllTextAsync(_folder["nvram"], "monday");
        await SyncAsync();
        await File.WriteAllTextAsync(_folder["monday.xml"], await VirshAsync("dumpxml", "aged"));
    }

    public async Task DisposeAsync()
    {
        await _driver.DisposeAsync();
        await VirshAsync("undefine", "aged", "--snapshots-metadata", "--keep-nvram");
        _folder.Dispose();
    }

    [Theory]
    [InlineData("data directory", true)]
    [InlineData("libvirt's files", true)]
    [InlineData("libvirt's files", false)]
    public async Task A_restored_host_gets_the_overlay_and_its_snapshot_back(string evidence, bool restarts)
    {
        var revision = Path.Combine(Settings.StateDirectory, $"{_uuid}.revision");
        var (oldRevision, oldTime) = (await File.ReadAllTextAsync(revision), File.GetLastWriteTimeUtc(Definition));
        await VirshAsync("snapshot-create-as", "aged", "tuesday", "--disk-only");
        await SyncAsync();

        await VirshAsync("snapshot-delete", "aged", "tuesday", "--metadata");
        await VirshAsync("define", _folder["monday.xml"]);
        if (evidence == "data directory")
            await File.WriteAllTextAsync(revision, oldRevision);
        else
            File.SetLastWriteTimeUtc(Definition, oldTime);
        if (restarts)
            await RestartAsync();

        Assert.True(await Rollback.IsRolledBackAsync(_committed.Id));
        Assert.Null(await _driver.Definitions.ReadAsync(_committed, isStopped: true, default));
        await SyncAsync();
        Assert.Equal(_folder["disk.tuesday"], _committed.Disks[0].Path);
        Assert.Contains("disk.tuesday", await VirshAsync("domblklist", "aged"), StringComparison.Ordinal);
        Assert.Contains("tuesday", await VirshAsync("snapshot-list", "aged"), StringComparison.Ordinal);
        Assert.NotNull(Rollback.TakeNotice(_uuid));
        await RestartAsync();
        await SyncAsync();
        Assert.Null(Rollback.TakeNotice(_uuid));
    }

    [Theory]
    [InlineData("nvram", true, "tuesday")]
    [InlineData("tpm", true, "tuesday")]
    [InlineData("nvram", false, "monday")]
    public async Task Older_firmware_state_is_followed_only_while_the_daemon_runs(string of, bool restarts, string kept)
    {
        var file = of == "tpm" ? Tpm : _folder[of];
        await Real.RunAsync("cp", "-a", file, _folder["backup"]);
        await File.WriteAllTextAsync(file, "tuesday");
        await SyncAsync();

        await Real.RunAsync("cp", "-a", _folder["backup"], file);
        if (!restarts)
            await SyncAsync();
        await RestartAsync();
        await SyncAsync();

        Assert.Equal(kept, await File.ReadAllTextAsync(file));
    }

    [Fact]
    public async Task An_old_xml_that_is_defined_while_the_daemon_is_down_is_an_edit()
    {
        await VirshAsync("desc", "aged", "--config", "tuesday");
        await SyncAsync();

        await VirshAsync("define", _folder["monday.xml"]);
        await RestartAsync();
        await SyncAsync();

        Assert.DoesNotContain("tuesday", DomainBundle.Decode(_committed.Driver!).Xml, StringComparison.Ordinal);
        Assert.Null(Rollback.TakeNotice(_uuid));
    }

    private async Task SyncAsync()
    {
        await _driver.Definitions.DefineAsync(_committed, default);
        var read = (await _driver.Definitions.ReadAsync(_committed, isStopped: true, default))!;
        if (read.Driver!.Content != _committed.Driver!.Content)
            _committed = read with { Driver = read.Driver with { Revision = _committed.Driver.Revision + 1 } };
        _driver.Definitions.Know([_committed]);
    }

    private async Task RestartAsync()
    {
        await _driver.DisposeAsync();
        _driver = new LibvirtHypervisor(Settings, Real.Tools, Real.Time);
        _driver.Definitions.Know([_committed]);
    }

    private async Task<string> VirshAsync(params string[] arguments) =>
        (await Real.RunAsync("virsh", ["-c", daemons.UriOf(Node), .. arguments])).Output;
}
