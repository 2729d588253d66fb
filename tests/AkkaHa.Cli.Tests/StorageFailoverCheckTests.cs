using AkkaHa.Cli.Commands.Doctor;
using AkkaHa.Devices.Storage;

namespace AkkaHa.Cli.Tests;

public sealed class StorageFailoverCheckTests
{
    [Theory]
    [InlineData("4.2", true, false, "no lock or delegation", false)]
    [InlineData("3", true, false, "no lock or delegation", false)]
    [InlineData("3", false, true, "no lock or delegation", false)]
    [InlineData("4.0", true, false, "90 to 105 s.*vers=4.1", false)]
    [InlineData("4.2", true, true, "90 to 105 s.*/mnt/vm with vers=3,nolock.*lease-time", false)]
    [InlineData("3", true, true, "until it has rebooted.*nolock", true)]
    public void A_mount_that_delays_failovers_is_reported_with_the_delay_and_the_option(
        string version, bool hasServerLocks, bool usesLibvirt, string pattern, bool isProblem)
    {
        var storage = StorageDefinition.Create("nfs", StorageType.Nfs, "/mnt/vm");

        var finding = StorageFailoverCheck.Of(storage, new NfsMount(version, hasServerLocks), usesLibvirt ? "libvirt" : null)!;

        Assert.Matches(pattern, finding.Text);
        Assert.Equal(isProblem, finding.IsProblem);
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
}
