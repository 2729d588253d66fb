using System.Text.RegularExpressions;

namespace AkkaHa.Cli.Tests.Libvirt;

/// <summary>A domain is unchanged by a failover.</summary>
[Trait("Tier", "Long")]
[Requires("root", "libvirtd", "virsh", "qemu-system-x86_64", "qemu-img", "ip", "swtpm_setup", "/usr/share/OVMF")]
public sealed class WholeDomainTests : IAsyncLifetime, IDisposable
{
    private const string Nvram = "/var/lib/libvirt/qemu/nvram/windows_VARS.fd";

    // OVMF reserves this part of its variable store for an event log, and never writes it.
    private const int UnusedNvram = 0x40000;

    private readonly LibvirtCluster _cluster = new();

    private SampleDomains Samples => new(_cluster.Shared);

    public async Task InitializeAsync()
    {
        foreach (var host in new[] { 1, 2, 3 })
            _cluster.SwitchOn(host);
        await _cluster.UntilVirsh(1, "version", "Running hypervisor");
        await _cluster.UntilVirsh(2, "version", "Running hypervisor");
        await UntilBothOnline();
    }

    public Task DisposeAsync() => Task.CompletedTask;

    public void Dispose() => _cluster.Dispose();

    [Fact]
    public async Task The_XML_is_the_same_before_add_after_a_failover_and_after_remove()
    {
        var before = await DefineSamples();
        await _cluster.Virsh(1, "autostart", "plain");
        await _cluster.Virsh(1, "destroy", "off");
        var tpm = $"/var/lib/libvirt/swtpm/{(await _cluster.Virsh(1, "domuuid", "off")).Trim()}/tpm2/tpm2-00.permall";

        var dryRun = await _cluster.Ha("add", "--all", "--dry-run");
        Assert.Contains($"pve2 cannot run it: <secret> {SampleDomains.Secret}", dryRun, StringComparison.Ordinal);
        Assert.Contains("needs the volume vms/volume.qcow2", dryRun, StringComparison.Ordinal);
        Assert.Equal(before["plain"], await Dump(1, "plain"));
        Assert.Matches("Autostart: +enable", await _cluster.Virsh(1, "dominfo", "plain"));
        await DefineSecretAndPool(2);
        Assert.Contains($"Guests added: {before.Count}.", await _cluster.Ha("add", "--all"), StringComparison.Ordinal);
        var ids = before.Keys.Order(StringComparer.Ordinal).Select((name, i) => (name, $"vm:{100 + i}")).ToDictionary();

        await RehearseSamples();

        using (var nvram =
            File.OpenHandle(_cluster.PathOn(1, Nvram), FileMode.Open, FileAccess.Write, FileShare.ReadWrite))
            await RandomAccess.WriteAsync(nvram, "variable"u8.ToArray(), UnusedNvram);

        // A new guest cannot be moved until every node has reported that it does not run there.
        await _cluster.UntilHa($"resource show {ids["off"]}", "may run on", isThere: false);
        await _cluster.Ha("relocate", ids["off"], "pve2");
        await _cluster.UntilVirsh(1, "list --all --name", "off", isThere: false);
        Assert.Equal(File.ReadAllBytes(_cluster.PathOn(1, tpm)), File.ReadAllBytes(_cluster.PathOn(2, tpm)));
        await _cluster.UntilHa($"resource show {ids["windows"]}", "revision 0", isThere: false);

        _cluster.CutPower(1);
        await _cluster.Until(() => _cluster.TryVirsh(2, "list"), list =>
            Regex.Count(list, "running") == before.Count - 1);
        foreach (var (name, xml) in before)
            Assert.Equal(xml, WithoutMarker(await Dump(2, name)));
        Assert.Equal("variable"u8.ToArray(), File.ReadAllBytes(_cluster.PathOn(2, Nvram))[UnusedNvram..][..8]);
        const string TpmLog = "/var/log/swtpm/libvirt/qemu/windows-swtpm.log";
        Assert.Contains("manufacturing", File.ReadAllText(_cluster.PathOn(1, TpmLog)), StringComparison.Ordinal);
        Assert.DoesNotContain("manufacturing", File.ReadAllText(_cluster.PathOn(2, TpmLog)), StringComparison.Ordinal);

        // Its firmware spins while it finds nothing to boot.
        await _cluster.Virsh(2, "suspend", "windows");
        _cluster.SwitchOn(1);
        await UntilBothOnline();
        await _cluster.UntilVirsh(1, "version", "Running hypervisor");
        await _cluster.Until(() => _cluster.TryVirsh(1, "list", "--all", "--name"), list => list.Trim().Length == 0);
        foreach (var id in ids.Values)
            await _cluster.Ha("remove", id);
        foreach (var (name, xml) in before)
            await _cluster.Until(() =>
                _cluster.TryVirsh(2, "dumpxml", "--inactive", "--security-info", name), xml.Equals);
        await _cluster.UntilVirsh(2, "list --autostart --name", "plain");
        await _cluster.Virsh(2, "start", "off");
    }

    [Fact]
    public async Task Changes_follow_through_a_migration_and_a_failover()
    {
        await Start(2, "windows", Samples.All["windows"].Replace("q35", "pc", StringComparison.Ordinal));
        await _cluster.Ha("add", "windows", "--wait");
        var refused = await _cluster.TryAkkaha("set", "vm:100", "--cpus", "2");
        Assert.Contains("libvirt owns its hardware", refused.Error, StringComparison.Ordinal);

        await _cluster.Virsh(2, "desc", "windows", "--config", "edited");
        await _cluster.Virsh(2, "snapshot-create-as", "windows", "first", "--disk-only");
        await _cluster.Virsh(2, "snapshot-create-as", "windows", "second one", "--disk-only");
        var snapshots = await _cluster.Virsh(2, "snapshot-list", "windows", "--parent");
        var edited = WithoutMarker(await Dump(2, "windows"));
        await _cluster.Ha("migrate", "vm:100", "pve1", "--wait");
        await _cluster.Until(() => _cluster.TryVirsh(1, "snapshot-list", "windows", "--parent"), snapshots.Equals);
        await _cluster.Until(() => _cluster.TryVirsh(2, "list", "--all", "--name"), list => list.Trim().Length == 0);
        Assert.Equal(edited, WithoutMarker(await Dump(1, "windows")));

        await _cluster.Run("truncate", "-s", "1M", $"{_cluster.Folder}/local.raw");
        await _cluster.Virsh(1, "attach-disk", "windows", $"{_cluster.Folder}/local.raw", "vdb", "--live");
        await _cluster.UntilHa("status --json", "cannot fail over");
        await _cluster.UntilHa("events", "no-failover");
        var moved = $"{_cluster.Shared}/moved.raw";
        await _cluster.Virsh(1, "blockcopy", "windows", "vdb", moved, "--transient-job", "--pivot");
        await _cluster.UntilHa("resource show vm:100", moved);
        var disks = await _cluster.Virsh(1, "domblklist", "windows");

        _cluster.CutPower(1);
        await _cluster.UntilVirsh(2, "list", "running");
        Assert.Equal(disks, await _cluster.Virsh(2, "domblklist", "windows"));
        Assert.Equal(edited, WithoutMarker(await Dump(2, "windows")));
        await _cluster.Until(() => _cluster.TryVirsh(2, "snapshot-list", "windows", "--parent"), snapshots.Equals);
        Assert.Equal("second one", await _cluster.Virsh(2, "snapshot-current", "windows", "--name"));

        _cluster.CutPower(3);
        await _cluster.Virsh(2, "desc", "windows", "--config", "without quorum");
        await _cluster.UntilHa("status --json", "changes are not replicated");
    }

    private async Task RehearseSamples()
    {
        await _cluster.UntilHa("status --json", "\"starting\"", isThere: false);
        Assert.Equal(
            Samples.All.Count - 1, Regex.Count(await _cluster.Ha("drill", "rehearse", "--all"), "passed on pve2"));
        var booted = await _cluster.TryAkkaha("drill", "rehearse", "luks", "--boot", "--timeout", "1s");
        Assert.Matches("not verified.*runs no agent", booted.Output);
        Assert.Equal(1, booted.Exit.Code);

        await _cluster.Ha("drill", "export", _cluster.Folder);
        Assert.Single(Directory.GetFiles(_cluster.Folder, "*.png"));
        Assert.Matches(@"off \(vm:\d+\) \| - \| not rehearsed",
            await File.ReadAllTextAsync($"{_cluster.Folder}/recovery-times.md"));
        await _cluster.UntilVirsh(1, "domjobinfo luks", "None");
        Assert.Empty(
            await _cluster.Run("find", _cluster.Folder, "-name", "akkaha-rehearsal-*", "!", "-name", "*.undo"));
    }

    private static string WithoutMarker(string xml) =>
        Regex.Replace(xml, " *<akkaha:guest .*\n", "")
            .Replace("  <metadata>\n  </metadata>\n", "", StringComparison.Ordinal);

    private Task UntilBothOnline() =>
        _cluster.Until(() => _cluster.TryAkkaha("status"), status => Regex.Count(status, "pve[12].* online") == 2);

    private Task<string> Dump(int host, string name) =>
        _cluster.Virsh(host, "dumpxml", "--inactive", "--security-info", name);

    private async Task<Dictionary<string, string>> DefineSamples()
    {
        await _cluster.Run("truncate", "-s", "1M", $"{_cluster.Shared}/install.iso");
        await _cluster.Run("qemu-img", "create", "-f", "qcow2", $"{_cluster.Shared}/volume.qcow2", "8M");

        // qemu-img gives up when its first timing of the key derivation is shorter than the kernel's tick.
        var luks = "qemu-img create -f luks --object secret,id=s,data=key -o key-secret=s,iter-time=10 \"$0\" 1M";
        await _cluster.Run("sh", "-c", $"until {luks}; do sleep 1; done", $"{_cluster.Shared}/data.luks");
        await DefineSecretAndPool(1);
        var defined = new Dictionary<string, string>();
        foreach (var (name, xml) in Samples.All)
        {
            await Start(1, name, xml);
            defined[name] = await Dump(1, name);
        }

        return defined;
    }

    private async Task Start(int host, string name, string xml)
    {
        await _cluster.Run("qemu-img", "create", "-f", "qcow2", $"{_cluster.Shared}/{name}.qcow2", "8M");
        await _cluster.Virsh(host, "define", _cluster.Write(xml));
        await _cluster.Virsh(host, "start", name);
    }

    private async Task DefineSecretAndPool(int host)
    {
        await _cluster.Virsh(
            host, "secret-define", _cluster.Write($"<secret><uuid>{SampleDomains.Secret}</uuid></secret>"));
        await _cluster.Virsh(
            host, "secret-set-value", SampleDomains.Secret, "--plain", "--file", _cluster.Write("key"));
        await _cluster.Virsh(host, "pool-create-as", "vms", "dir", "--target", _cluster.Shared);
    }
}
