using System.Text.RegularExpressions;

namespace AkkaHa.Cli.Tests.Libvirt;

[Trait("Tier", "Long")]
[Requires("root", "libvirtd", "virsh", "qemu-system-x86_64", "qemu-img", "ip", "curl")]
public sealed class IPv6ClusterTests : IDisposable
{
    private readonly LibvirtCluster _cluster = new(isIPv6: true);

    public void Dispose() => _cluster.Dispose();

    [Fact]
    public async Task A_guest_is_rehearsed_migrates_and_fails_over_between_nodes_with_only_IPv6()
    {
        foreach (var host in new[] { 1, 2, 3 })
            _cluster.SwitchOn(host);
        await _cluster.UntilVirsh(1, "version", "Running hypervisor");
        await _cluster.UntilVirsh(2, "version", "Running hypervisor");
        await _cluster.Until(() => _cluster.TryAkkaha("status"), status => Regex.Count(status, "pve[12].* online") == 2);
        await _cluster.Run("qemu-img", "create", "-f", "qcow2", $"{_cluster.Shared}/web.qcow2", "8M");
        await _cluster.Virsh(2, "define", _cluster.Write(new SampleDomains(_cluster.Shared).Domain("web").Xml));
        await _cluster.Virsh(2, "start", "web");
        await _cluster.Ha("add", "web", "--wait");

        // Another node is reached over remoting, to which it must be able to reply.
        Assert.Contains("web", await _cluster.Ha("status", "--node", "pve1"), StringComparison.Ordinal);
        var session = await _cluster.Run(
            "curl", "-sS", "--noproxy", "*", "--cacert", $"{_cluster.Folder}/ca/ca.pem", "--cert-type", "P12",
            "--cert", $"{_cluster.Folder}/pve1.p12", "https://[fd00:a::2]:4480/v1/session");
        Assert.Matches(@"\[\s*""https://\[fd00:a::1\]:4480"",\s*""https://\[fd00:a::3\]:4480""\s*\]", session);

        var booted = await _cluster.TryAkkaha("drill", "rehearse", "web", "--boot", "--timeout", "1s");
        Assert.Matches("not verified.*runs no agent", booted.Output);

        await _cluster.Ha("migrate", "vm:100", "pve1", "--wait");
        var log = await File.ReadAllTextAsync(_cluster.PathOn(1, "/var/log/libvirt/qemu/web.log"));
        Assert.Contains("-incoming", log, StringComparison.Ordinal);

        _cluster.CutPower(1);
        await _cluster.UntilVirsh(2, "list", "running");
    }
}
