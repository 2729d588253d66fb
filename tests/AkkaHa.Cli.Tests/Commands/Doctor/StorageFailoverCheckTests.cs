using AkkaHa.Cli.Commands.Doctor;
using AkkaHa.Devices.Drivers.Libvirt;
using AkkaHa.Devices.Drivers.Proxmox;
using AkkaHa.Devices.Storage;
using AkkaHa.Node.Checks;
using AkkaHa.Node.Embedding;
using AkkaHa.TestSupport;

namespace AkkaHa.Cli.Tests.Commands.Doctor;

public sealed class StorageFailoverCheckTests
{
    [Theory]
    [InlineData("4.2", true, false, "no lock or delegation", false)]
    [InlineData("3", true, false, "no lock or delegation", false)]
    [InlineData("3", false, true, "no lock or delegation", false)]
    [InlineData("4.0", true, false, "90 to 105 s.*vers=4.1", false)]
    [InlineData("4.2", true, true, "releases a node's image locks", false)]
    [InlineData("3", true, true, "until it has rebooted.*nolock", true)]
    public void A_mount_that_delays_failovers_is_reported_with_the_delay_and_the_option(
        string version, bool hasServerLocks, bool usesLibvirt, string pattern, bool isProblem)
    {
        var storage = StorageDefinition.Create("nfs", StorageType.Nfs, "/mnt/vm");

        var locks = new NfsLockCheck(usesLibvirt ? "libvirt" : null, []);
        var finding = StorageFailoverCheck.Of(storage, new NfsMount(version, hasServerLocks), locks)!;

        Assert.Matches(pattern, finding.Text);
        Assert.Equal(isProblem, finding.IsProblem);
    }

    [Fact]
    public void Ceph_is_called_a_fence_only_for_the_drivers_that_it_covers()
    {
        var pool = new StorageDefinition("ceph", StorageType.Rbd, "vms", true) { Fences = true };
        var scripts = Plugins.BuiltIn.Driver("exec");

        var ofScripts = StorageFailoverCheck.OfCeph(pool, [scripts])!;
        var ofAll = StorageFailoverCheck.OfCeph(pool, [new ProxmoxDriverType(), scripts, new LibvirtDriverType()])!;

        Assert.Contains("Ceph does not fence exec guests", ofScripts.Text, StringComparison.Ordinal);
        Assert.Contains("Ceph fences a lost node's proxmox and libvirt guests", ofAll.Text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("fuse.glusterfs", true)]
    [InlineData("fuse.ceph-fuse", true)]
    [InlineData("ceph", true)]
    [InlineData("cifs", true)]
    [InlineData("ext4", false)]
    public void The_delay_of_another_share_follows_from_its_mount_and_is_no_problem(string fileSystem, bool delays)
    {
        var finding = StorageFailoverCheck.OfShare(new("vms", StorageType.Dir, "/mnt/vm", true), fileSystem);

        Assert.Equal((delays, false), (finding?.IsOpen == true, finding?.IsProblem == true));
    }

    [Theory]
    [InlineData("sec=krb5", true, true, "sec=krb5")]
    [InlineData("sec=sys,xprtsec=tls", true, true, "xprtsec=tls")]
    [InlineData("sec=sys", false, true, "release-locks")]
    [InlineData("sec=sys", true, false, "power of pve2")]
    public void An_impossible_release_is_reported_with_its_cause(string options, bool isOn, bool hasBmc, string cause)
    {
        var storage = StorageDefinition.Create("nfs", StorageType.Nfs, "/mnt/vm") with { ReleasesLocks = isOn };
        var mount = NfsMount.Of("/mnt/vm", MountTable.Of($"s:/ /mnt/vm nfs4 rw,vers=4.2,{options},addr=10.0.0.9"));

        var finding = StorageFailoverCheck.Of(storage, mount, new("libvirt", hasBmc ? [] : [new("pve2")]))!;

        Assert.True(finding.IsOpen);
        Assert.Matches($"90 to 105 s.*{cause}", finding.Text);
    }
}
