using System.Collections.Immutable;
using AkkaHa.Cli.Commands;
using AkkaHa.Cli.Commands.Doctor;
using AkkaHa.Cli.Commands.Guests;
using AkkaHa.Core.Model;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cli.Tests.Commands.Guests;

public sealed class MissingDiskTests : IDisposable
{
    private readonly Scratch _scratch = new();

    public void Dispose() => _scratch.Dispose();

    [Fact]
    public void A_missing_file_is_reported_with_a_likely_match_and_a_remedy()
    {
        var there = _scratch.File("web-100.raw", "");
        var guest = Guest($"nfs:{there}", $"nfs:{_scratch.Folder}/wbe-100.raw");

        var missing = Assert.Single(MissingDisks.Of(guest));
        var text = MissingDisks.Text(guest, missing, new("pve1"));

        Assert.Contains($"vm:100 cannot start: there is no {_scratch.Folder}/wbe-100.raw on pve1. Did you mean web-100.raw?", text, StringComparison.Ordinal);
        Assert.Contains($"akkaha set vm:100 --disk nfs:{there} --disk nfs:{there}", text, StringComparison.Ordinal);
        Assert.Contains($"qemu-img create -f raw {_scratch.Folder}/wbe-100.raw", text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("/dev/sdb", true)]
    [InlineData("/dev/nvme1n2p3", true)]
    [InlineData("/dev/mapper/mpatha-part1", true)]
    [InlineData("/dev/dm-3", true)]
    [InlineData("/dev/disk/by-id/wwn-0x6001405", false)]
    [InlineData("/dev/sdata/vm-100", false)]
    [InlineData("/dev/rbd/pool/vm-100", false)]
    public void A_device_name_that_differs_between_hosts_raises_a_warning(string path, bool isWarned) =>
        Assert.Equal(isWarned, UnstableDeviceNames.Warnings(Guest($"san:{path}")).Any());

    [Theory]
    [InlineData("nbd://10.0.0.1/disk")]
    [InlineData("rbd:pool/image")]
    [InlineData("/dev/null")]
    [InlineData("100.raw")]
    public void A_disk_that_is_not_a_local_file_is_not_reported_as_missing(string path) =>
        Assert.Empty(MissingDisks.Of(Guest($"any:{path}")));

    [Theory]
    [InlineData("nfs", true, true)]
    [InlineData("nfs", false, false)]
    [InlineData("nfs", null, false)]
    [InlineData("lvm", true, false)]
    public void Nothing_is_reported_for_an_unreachable_storage_or_one_without_files(string type, bool? isAvailable, bool isTold)
    {
        var report = new StorageStatusReport(new("pve1"), [new(new("pve1"), "vms", type, true) { IsAvailable = isAvailable }, new(new("pve2"), "vms", type, true) { IsAvailable = true }], []);

        Assert.Equal(isTold, MissingDisks.ShouldExist(new("vms", "/mnt/100.raw"), report));
        Assert.False(MissingDisks.ShouldExist(new("other", "/mnt/100.raw"), report));
        Assert.True(MissingDisks.ShouldExist(new("vms", "/mnt/100.raw"), report with { Storages = ImmutableList<StorageStatus>.Empty }));
    }

    private static ResourceDefinition Guest(params string[] disks) => new(ResourceId.Vm(100), Guid.NewGuid(), "", 512, 1, [.. disks.Select(Input.Disk)]);
}
