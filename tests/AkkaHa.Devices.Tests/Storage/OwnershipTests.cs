using AkkaHa.Core.Model;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Storage;

namespace AkkaHa.Devices.Tests.Storage;

[Requires("root", "/dev/fuse", "/usr/include/fuse3", "gcc")]
public sealed class OwnershipTests : IDisposable
{
    private static readonly ResourceId Id = ResourceId.Vm(101);

    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    private OwnershipFile Records(string? path = null, string? mountPoint = null, int timeoutSeconds = 10) =>
        new(new StorageDefinition("nfs-vm", StorageType.Dir, path ?? _folder.Path, true) { MountPoint = mountPoint }, TimeSpan.FromSeconds(timeoutSeconds), Real.Time);

    private static OwnershipRecord Record(int index, string node) =>
        new(Real.Token(index), new Boot(new NodeName(node), new BootId("boot-1")), new DateTimeOffset(2026, 1, 2, 3, 4, 5, TimeSpan.Zero));

    [Fact]
    public async Task A_newer_command_takes_the_disks_and_an_older_one_is_refused()
    {
        Assert.Null(await Records().ReadAsync(Id));
        Assert.Equal(OwnershipVerdict.Taken, (await Records().TakeAsync(Id, Record(5, "pve1"))).Verdict);
        var second = await Records().TakeAsync(Id, Record(6, "pve2"));
        Assert.Equal((OwnershipVerdict.Taken, Record(5, "pve1")), (second.Verdict, second.Found));
        var late = await Records().TakeAsync(Id, Record(5, "pve1"));
        Assert.Equal(OwnershipVerdict.Newer, late.Verdict);
        Assert.Contains("belongs to pve2", late.Detail);
        Assert.Equal(Record(6, "pve2"), await Records().ReadAsync(Id));
        Assert.Equal(OwnershipVerdict.Taken, (await Records().TakeAsync(Id, Record(6, "pve2"))).Verdict);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Another_cluster_can_take_a_disk_once_it_is_released(bool isByOwner)
    {
        var (old, next) = (Guid.NewGuid(), Guid.NewGuid());
        var disk = new VmDisk(_folder.Write("101.raw", ""));
        await Records().TakeDiskAsync(Id, disk, Record(900, "pve1") with { Cluster = old }, _ => false);
        async Task<OwnershipVerdict> TakeAsync() =>
            (await Records().TakeDiskAsync(Id, disk, Record(5, "pve2") with { Cluster = next }, _ => false)).Verdict;
        await Records().ReleaseAsync(Id, disk, next);
        Assert.Equal(OwnershipVerdict.Newer, await TakeAsync());
        Assert.All(await Records().ClaimsAsync(), claim => Assert.Equal((old, disk.Path), (claim.Cluster, claim.Disk)));

        var records = Records();
        await (isByOwner ? records.ReleaseAsync(Id, disk, old) : records.ReleaseAllAsync(new HashSet<Guid> { old }));

        Assert.Empty(await Records().ClaimsAsync());
        Assert.Equal(OwnershipVerdict.Taken, await TakeAsync());
    }

    [Fact]
    public async Task The_newest_of_many_concurrent_records_wins_in_any_order()
    {
        var outcomes = await Task.WhenAll(Enumerable.Range(1, 20).Reverse().Select(index => Records().TakeAsync(Id, Record(index, $"pve{index}"))));
        Assert.DoesNotContain(outcomes, outcome => outcome.Verdict == OwnershipVerdict.Unreachable);
        Assert.Equal(Record(20, "pve20"), await Records().ReadAsync(Id));
    }

    [Theory]
    [InlineData(StorageType.Lvm, "/dev/vg0/vm-100", "/dev/mapper/vg0-vm--100")]
    [InlineData(StorageType.Rbd, "rbd:pool/vm-100", "rbd:pool/vm-100:id=admin")]
    internal async Task A_disk_without_a_file_belongs_to_one_guest_by_a_record_on_another_storage(StorageType type, string disk, string sameDisk)
    {
        DiskOwnership On(string node) => new(
            new Boot(new NodeName(node), new BootId("boot-1")),
            [new StorageDefinition("nfs", StorageType.Dir, _folder.Path, true), new StorageDefinition("san", type, "/dev", true) { RecordsIn = "nfs" }],
            Real.Patience,
            Real.Time);
        VmDefinition Guest(int number, string path) => new(ResourceId.Vm(number), Guid.NewGuid(), [new VmDisk(path) { Storage = "san" }]);

        Assert.Null(await On("pve1").TakeAsync(Guest(100, disk), Real.Token(5), arrives: false));
        Assert.Equal(OwnershipVerdict.Newer, (await On("pve2").TakeAsync(Guest(100, disk), Real.Token(4), arrives: false))!.Verdict);
        Assert.Equal(OwnershipVerdict.Held, (await On("pve2").TakeAsync(Guest(101, sameDisk), Real.Token(6), arrives: false))!.Verdict);
    }

    [Fact]
    public async Task The_guest_of_another_cluster_keeps_its_disk_whatever_its_number_and_whichever_command_is_newer()
    {
        DiskOwnership In(Guid cluster)
        {
            var ownership = new DiskOwnership(
                new Boot(new NodeName("pve1"), new BootId(cluster.ToString())), [new StorageDefinition("nfs", StorageType.Dir, _folder.Path, true)], Real.Patience, Real.Time);
            ownership.Join(cluster);
            return ownership;
        }

        VmDefinition Guest(int number, string disk = "vm.raw") => new(ResourceId.Vm(number), Guid.NewGuid(), [new VmDisk(_folder[disk]) { Storage = "nfs" }]);
        var (ours, theirs) = (Guid.NewGuid(), Guid.NewGuid());
        Assert.Null(await In(theirs).TakeAsync(Guest(100), Real.Token(5), arrives: false));

        Assert.Contains($"another AkkaHa cluster ({theirs}) has started vm:100", (await In(ours).TakeAsync(Guest(100), Real.Token(9), arrives: false))!.Detail, StringComparison.Ordinal);
        Assert.Contains(
            "Stop and remove the guest in that cluster first",
            (await In(ours).TakeAsync(Guest(700), Real.Token(9), arrives: false))!.Detail,
            StringComparison.Ordinal);
        Assert.Null(await In(theirs).TakeAsync(Guest(100), Real.Token(6), arrives: false));

        // Two clusters may share a storage, and both begin with the same numbers.
        Assert.Null(await In(ours).TakeAsync(Guest(100, "other.raw"), Real.Token(3), arrives: false));
        Assert.Null(await In(theirs).TakeAsync(Guest(100), Real.Token(7), arrives: false));
    }

    [Fact]
    public async Task A_foreign_or_damaged_record_is_found_before_a_start()
    {
        StorageDefinition[] storages = [new("nfs", StorageType.Dir, _folder.Path, true)];
        var ownership = new DiskOwnership(new Boot(new("pve1"), new("boot")), storages, Real.Patience, Real.Time);
        var guests = Enumerable.Range(100, 3).Select(number => new VmDefinition(
            ResourceId.Vm(number), Guid.NewGuid(), [new VmDisk(_folder[$"{number}"]) { Storage = "nfs" }])).ToList();
        foreach (var guest in guests[..2])
        {
            ownership.Join(Guid.NewGuid());
            Assert.Null(await ownership.TakeAsync(guest, Real.Token(5), arrives: false));
        }

        await File.WriteAllTextAsync(_folder[".akkaha/vm-102.owner"], "{");

        var refused = (await ownership.RefusalsAsync(guests, default)).ToDictionary();
        Assert.Equal([100, 102], refused.Keys.Select(id => id.Number).Order());
        foreach (var guest in guests)
        {
            var outcome = await ownership.TakeAsync(guest, Real.Token(6), arrives: false);
            Assert.Equal(refused.ContainsKey(guest.Id), outcome is not null);
        }
    }

    [Fact]
    public async Task A_storage_that_is_not_there_refuses_the_start()
    {
        var missing = await Records(_folder["none"]).TakeAsync(Id, Record(5, "pve1"));
        Assert.Equal(OwnershipVerdict.Unreachable, missing.Verdict);
        Assert.Contains("is the storage mounted?", missing.Detail);
        Assert.Contains("vm:101", missing.Detail);
        var unmounted = await Records(mountPoint: _folder.Path).TakeAsync(Id, Record(5, "pve1"));
        Assert.Contains("is not mounted", unmounted.Detail);
    }

    [Fact]
    public async Task A_damaged_record_refuses_the_start_and_is_left_as_it_is()
    {
        Directory.CreateDirectory(_folder[".akkaha"]);
        _folder.Write(".akkaha/vm-101.owner", "{ torn");
        var outcome = await Records().TakeAsync(Id, Record(5, "pve1"));
        Assert.Equal(OwnershipVerdict.Unreachable, outcome.Verdict);
        Assert.Contains("damaged ownership record", outcome.Detail);
        Assert.Equal("{ torn", File.ReadAllText(_folder[".akkaha/vm-101.owner"]));
    }

    [Fact]
    public async Task A_storage_that_hangs_costs_bounded_time()
    {
        await using var hanging = await HangingFolder.StartAsync(_folder);
        var records = Records(hanging.Path, timeoutSeconds: 1);
        Assert.Equal(OwnershipVerdict.Taken, (await records.TakeAsync(Id, Record(5, "pve1"))).Verdict);
        hanging.Hang(true);
        var outcome = await records.TakeAsync(Id, Record(6, "pve2"));
        Assert.Equal(OwnershipVerdict.Unreachable, outcome.Verdict);
        Assert.Contains("no answer within 1 s", outcome.Detail);
    }

    [Theory]
    [InlineData("null")]
    [InlineData("{}")]
    [InlineData("{\"version\":2}")]
    [InlineData("[1]")]
    public void An_invalid_record_is_rejected(string text) => Assert.Throws<FormatException>(() => OwnershipRecord.Parse(text));
}
