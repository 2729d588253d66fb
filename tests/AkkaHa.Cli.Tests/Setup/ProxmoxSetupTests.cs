using AkkaHa.Cli.Import;
using AkkaHa.Cli.Setup;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Drivers.Proxmox;
using AkkaHa.Devices.Inventory.Proxmox;
using AkkaHa.Node.Settings;

namespace AkkaHa.Cli.Tests.Setup;

public sealed class ProxmoxSetupTests : IDisposable
{
    private readonly ProxmoxHost _host = new(Directory.CreateTempSubdirectory().FullName);

    public ProxmoxSetupTests()
    {
        Write("etc/pve/.members", """{"nodename": "pve1"}""");
        Write("etc/pve/.vmlist", "{}");
    }

    public void Dispose() => Directory.Delete(_host.Root, recursive: true);

    [Fact]
    public void Nodes_links_and_shared_storages_become_a_valid_configuration()
    {
        Write("etc/pve/corosync.conf", string.Concat("123".Select(n =>
            $"node {{\r\n name: pve{n}\n ring1_addr: 127.0.1.{n}\n ring0_addr: 127.0.0.{n} # first\n}}\n")));
        Write("etc/pve/storage.cfg", "nfs: vm\n\tnodes pve1,pve2\nnfs: iso\n\tcontent iso\nrbd: ceph\n\tpool vms\n"
            + "lvm: san\n\tvgname vg\n\tshared 1\nzfspool: zfs\n\tpool tank\n");
        var typed = new SetupAnswers { Nodes = SetupAnswers.Addresses([], ""), Driver = new ProxmoxDriverType() };

        var text = new SetupFiles(_host.Root).ClusterText(typed.CompletedBy(new ProxmoxSetup(_host)));

        var own = $"akkaha {{ node = pve1, data-directory = \"{_host.Root}\", tls.authority = \"\", api.users = \"\" }}";
        var settings = Followed(SettingsReader.ReadFile(Write("node.conf", text + own)));
        Assert.Equal("ceph san vm", string.Join(' ', settings.Storages.Keys));
        Assert.Equal("root", settings.Alerts?.Mail);
        Assert.False(settings.Storages["vm"].IsOn(new NodeName("pve3")));
        Assert.Equal("127.0.0.1 127.0.1.1", $"{settings.Self.Host} {settings.Self.SecondAddress}");
    }

    [Fact]
    public void Storages_for_single_volume_types_and_the_configuration_of_an_external_Ceph_are_followed()
    {
        Write("etc/pve/storage.cfg", "nfs: new\n\tcontent vm-vol,ct-vol\nnfs: media\n\tcontent iso,backup\n"
            + "rbd: far\n\tmonhost 10.0.0.9\n");
        var config = Write("etc/pve/priv/ceph/far.conf", "");

        var storages = new ProxmoxSetup(_host).Storages(text => text);

        Assert.Equal(["far", "new"], storages.Keys);
        Assert.Contains($"monitors = [10.0.0.9], config-file = {config}", storages["far"], StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_volume_group_is_changed_under_the_lock_of_its_storage()
    {
        Write("etc/pve/storage.cfg", "lvm: san\n\tvgname vg\n\tshared 1\n");
        var held = Directory.CreateDirectory(_host.Etc + "/priv/lock/storage-san").FullName;

        var change = new ProxmoxSetup(_host)
            .ChangeVolumeGroupAsync("vg", () => Task.FromResult(Directory.Exists(held)), TimeProvider.System);
        Assert.False(change.IsCompleted);
        Directory.Delete(held);

        Assert.Equal((true, false), (await change, Directory.Exists(held)));
    }

    [Theory]
    [InlineData("", "pvecm qdevice setup")]
    [InlineData("quorum {\r\n device {\n net {\n  host: 127.0.0.9 # pi\n }\n }\n}\n", "--name qdevice --arbiter qdevice")]
    [InlineData("quorum {\n device {\n net {\n  host: nas.example.org\n }\n }\n}\n", "--name nas --arbiter nas")]
    public void Two_nodes_with_replicated_ZFS_lack_only_their_third_votes(string quorum, string advice)
    {
        Write("etc/pve/corosync.conf", quorum + string.Concat("12".Select(n =>
            $"node {{\n name: pve{n}\n ring0_addr: 127.0.0.{n}\n}}\n")));
        Write("etc/pve/storage.cfg", "zfspool: zfs\n\tpool tank\nzfspool: own\n\tpool own\n\tnodes pve1\n");
        var typed = new SetupAnswers { Nodes = SetupAnswers.Addresses([], ""), Driver = new ProxmoxDriverType() };

        var answers = typed.CompletedBy(new ProxmoxSetup(_host));

        var warnings = string.Join('\n', answers.Warnings(new NodeName("pve1")));
        Assert.Equal(["zfs"], answers.ReplicatedStorages);
        Assert.Contains(advice, warnings, StringComparison.Ordinal);
        Assert.DoesNotContain("shared storage", warnings, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("keyboard: de\n", "conditional")]
    [InlineData("keyboard: de\nha: shutdown_policy=freeze\n", "freeze")]
    public void A_new_cluster_begins_with_the_shutdown_policy_of_Proxmox(string datacenter, string expected)
    {
        Write("etc/pve/corosync.conf", "node {\n name: pve1\n ring0_addr: 127.0.0.1\n}\n");
        Write("etc/pve/datacenter.cfg", datacenter);
        var typed = new SetupAnswers { Nodes = SetupAnswers.Addresses([], ""), Driver = new ProxmoxDriverType() };

        var text = new SetupFiles(_host.Root).ClusterText(typed.CompletedBy(new ProxmoxSetup(_host)));

        Assert.Contains($"initial-shutdown-policy = {expected}\n", text, StringComparison.Ordinal);
    }

    [Fact]
    public void Storages_follow_Proxmox_unless_the_configuration_names_them()
    {
        var file = Write("node.conf", $$"""
            akkaha {
              node = pve1, nodes.pve1.address = "127.0.0.1:4400", data-directory = "{{_host.Root}}"
              hypervisor.type = proxmox, storage.own { type = nfs, path = /own }
            }
            """);
        Write("etc/pve/storage.cfg", "nfs: old\nnfs: own\n");
        var settings = Followed(SettingsReader.ReadFile(file));
        Assert.Equal("old own", string.Join(' ', settings.Storages.Keys));

        Write("etc/pve/storage.cfg", "nfs: own\nnfs: new\nnfs: theirs\n\tnodes pve9\nrbd: bad\n\tpool a/b\n");
        Assert.Equal("new own", string.Join(' ', Followed(settings).Storages.Keys));

        File.Delete(_host.Etc + "/.members");
        Assert.Throws<IOException>(() => Followed(settings));
        var restarted = SettingsReader.ReadFile(file);
        Assert.Equal(["/mnt/pve/new", "/own"], restarted.Storages.Values.Select(storage => storage.Definition.Path));
    }

    [Fact]
    public async Task Softdog_is_taken_only_by_choice_and_never_from_a_client_of_watchdog_mux()
    {
        Write("sys/class/watchdog/watchdog0/identity", "Software Watchdog");
        var (file, client, ran) = (Write("node.conf", ""), Write("run/watchdog-mux.active", ""), new List<string>());
        var watchdog = new ProxmoxWatchdog(_host, file, words =>
        {
            ran.Add(words[1]);
            return Task.CompletedTask;
        });
        Task Take(bool accepts) =>
            watchdog.Take(null, accepts, ProxmoxView.Read(_host));

        await Take(accepts: false);
        await Assert.ThrowsAsync<InvalidOperationException>(() => Take(accepts: true));
        File.Delete(client);
        await Take(accepts: true);

        Assert.Equal("stop start stop mask try-restart", string.Join(' ', ran));
        Assert.Contains("/dev/watchdog", await File.ReadAllTextAsync(file), StringComparison.Ordinal);
        await watchdog.Release();
        Assert.Empty((await File.ReadAllTextAsync(file)).Trim());
    }

    [Fact]
    public async Task Softdog_is_inherited_from_Proxmox_and_its_return_leaves_the_daemons_of_a_pinned_cluster_masked()
    {
        Write("sys/class/watchdog/watchdog0/identity", "Software Watchdog");
        var (file, ran) = (Write("node.conf", ""), new List<string>());
        var watchdog = new ProxmoxWatchdog(_host, file, words => Task.Run(() => ran.Add(string.Join(' ', words[1..]))));

        var said = await watchdog.Inherit(acceptsSoftdog: false, acceptsHost: true);
        Assert.Contains("relies on softdog", said, StringComparison.Ordinal);
        await watchdog.Take(null, provesWithSoftdog: true, ProxmoxView.Read(_host));
        new HaLocks(_host).Pin("pve1");
        await watchdog.Release();

        Assert.Contains("unmask watchdog-mux", ran);
        Assert.StartsWith(
            "akkaha.watchdog.proves-with-softdog = on #",
            (await File.ReadAllTextAsync(file)).Trim(),
            StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("/usr/share/pve-edk2-firmware/OVMF_CODE.fd")]
    [InlineData("/usr/share/OVMF/OVMF_CODE.fd")]
    public void Import_finds_the_firmware_where_the_host_has_it(string path) =>
        Assert.Equal(path, ProxmoxHardware.FirmwarePath("OVMF_CODE.fd", file => file == path));

    private NodeSettings Followed(NodeSettings settings)
    {
        PlatformStorages.Save(settings, PlatformStorages.Read(new ProxmoxSetup(_host)));
        return PlatformStorages.AddTo(settings);
    }

    private string Write(string name, string text)
    {
        var path = Path.Combine(_host.Root, name);
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        File.WriteAllText(path, text);
        return path;
    }
}
