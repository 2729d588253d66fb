using AkkaHa.Devices.Linux.Network;
using AkkaHa.TestSupport;

namespace AkkaHa.Devices.Tests.Linux.Network;

public sealed class NetworkCheckTests
{
    [Fact]
    public void A_storage_on_the_clusters_interface_is_a_warning_also_through_a_VLAN()
    {
        var findings = NetworkCheck.Evaluate(
            [("cluster", "eth0.10", "10.0.0.1"), ("storage /mnt/vm", "eth0.20", "10.0.2.9"), ("migration", "eth1", "10.0.3.1")],
            Below(("eth0.10", "eth0"), ("eth0.20", "eth0")), hasSecondLink: true);

        var problem = Assert.Single(findings, f => f.IsOpen);
        Assert.False(problem.IsProblem);
        Assert.StartsWith("storage /mnt/vm (10.0.2.9) and cluster share eth0:", problem.Text, StringComparison.Ordinal);
    }

    [Fact]
    public void A_second_link_on_the_same_cable_is_a_problem_and_migrations_on_the_clusters_address_are_a_warning()
    {
        var findings = NetworkCheck.Evaluate(
            [("cluster", "eth0", "10.0.0.1"), ("second link", "eth0", "10.0.1.1"), ("migration", "eth0", "10.0.0.1")], Below(), hasSecondLink: true);

        Assert.Contains("both links fail with it", Assert.Single(findings, f => f.IsProblem).Text, StringComparison.Ordinal);
        Assert.Contains(findings, f => f.IsOpen && f.Text.StartsWith("migration and cluster share one address", StringComparison.Ordinal));
    }

    [Fact]
    public void Separate_networks_pass_and_a_single_link_or_a_missing_address_is_reported()
    {
        (string, string?, string)[] apart = [("cluster", "eth0", "10.0.0.1"), ("second link", "eth1", "10.0.1.1"), ("migration", "eth2", "10.0.2.1"), ("storage /vm", "eth2", "10.0.2.9")];
        Assert.DoesNotContain(NetworkCheck.Evaluate(apart, Below(), hasSecondLink: true), f => f.IsProblem || f.IsOpen);

        var findings = NetworkCheck.Evaluate([("cluster", null, "10.0.0.1")], Below(), hasSecondLink: false);
        Assert.Equal([(true, false), (false, true)], findings.Select(f => (f.IsProblem, f.IsOpen)));
    }

    [Fact]
    public void Network_mounts_are_found_in_the_table_of_mounts_with_the_server_they_come_from()
    {
        var mounts = NetworkMount.In(MountTable.Of(
        [
            "/dev/sda1 / ext4 rw 0 0",
            "nas:/export/vm /mnt/vm nfs4 rw,clientaddr=10.0.2.1,addr=10.0.2.9 0 0",
            "[2001:db8::9]:/export /mnt/six nfs rw 0 0",
            "//filer/share /mnt/share cifs rw 0 0",
            "mon1:6789,mon2:6789:/ /mnt/ceph ceph rw 0 0",
            "ceph-fuse /mnt/fs fuse.ceph-fuse rw 0 0",
            "fd00::8:/vms /mnt/gluster fuse.glusterfs rw 0 0",
            "/etc/glusterfs/vms.vol /mnt/volume fuse.glusterfs rw 0 0",
        ]));

        Assert.Equal(["nas", "2001:db8::9", "filer", "mon1", "", "fd00::8", ""], mounts.Select(m => m.Server));
        Assert.Equal(["10.0.2.9", "2001:db8::9", "filer", "mon1", "", "fd00::8", ""], mounts.Select(m => m.Address));
    }

    private static Func<string, IReadOnlySet<string>> Below(params (string Name, string Lower)[] lower) =>
        name => lower.Where(l => l.Name == name).Select(l => l.Lower).DefaultIfEmpty(name).ToHashSet();
}
