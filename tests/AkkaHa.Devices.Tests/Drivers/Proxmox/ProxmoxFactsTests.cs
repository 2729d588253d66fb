using System.Globalization;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Drivers.Proxmox;
using AkkaHa.Devices.Drivers.Proxmox.Copies;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Inventory;
using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Tests.Drivers.Proxmox;

/// <summary>What the driver concludes from Proxmox's files and commands.</summary>
[Trait("Tier", "Quick")]
public sealed class ProxmoxFactsTests
{
    private const string Guard = "|hookscript: local:snippets/akkaha-guard";

    // A Friday.
    private static readonly DateTimeOffset _synced = new(2026, 1, 2, 10, 0, 5, TimeSpan.Zero);

    [Theory]
    [InlineData("linstor:pm-1_100", true)]
    [InlineData("plugin:vm-100-disk-0", true)]
    [InlineData("thin:vm-100-disk-0", false)]
    [InlineData("thin-on-lun:vm-100-disk-0", false)]
    public void A_storage_is_shared_as_Proxmox_decides_it(string volume, bool isShared) =>
        Assert.Equal(isShared, Driver("vm:100", $"scsi0: {volume}").BoundBecause is null);

    [Theory]
    [InlineData("vm:100", "scsi0: ceph:a|efidisk0: ceph:b|ide2: local:iso/a.iso,media=cdrom" + Guard, true)]
    [InlineData("vm:100", "scsi0: ceph:a", false)]
    [InlineData("vm:100", "scsi0: ceph:a|tpmstate0: ceph:b" + Guard, false)]
    [InlineData("vm:100", "scsi0: ceph:a|scsi1: linstor:b" + Guard, false)]
    [InlineData("vm:100", "scsi0: ceph:a|scsi1: /dev/sdb,shared=1" + Guard, false)]
    [InlineData("vm:100", "scsi0: mapped:a" + Guard, false)]
    [InlineData("ct:100", "rootfs: ceph:a" + Guard, false)]
    public void Ceph_fences_only_a_guarded_VM_that_writes_through_librbd(string id, string keys, bool isFenceable) =>
        Assert.Equal(isFenceable, Driver(id, keys).Platform!.IsFenceable);

    [Theory]
    [InlineData(ResourceKind.Vm, true)]
    [InlineData(ResourceKind.Ct, false)]
    public void A_VM_without_a_hookscript_is_guarded_if_all_nodes_guard_VMs(ResourceKind guarded, bool isFenceable) =>
        Assert.Equal(isFenceable, Driver("vm:100", "scsi0: ceph:a", guarded).Platform!.IsFenceable);

    [Fact]
    public void Direct_LUNs_are_watched_for_pending_writes()
    {
        const string Keys =
            "scsi0: san:0.0.1.scsi-3600|scsi1: /dev/disk/by-path/ip-10.0.0.9:3260-lun-2,shared=1|scsi2: ceph:a";
        var guest = new VmDefinition(ResourceId.Vm(100), Guid.Empty, []) { Driver = Driver("vm:100", Keys) };

        Assert.Equal(
            ["/dev/disk/by-id/scsi-3600", "/dev/disk/by-path/ip-10.0.0.9:3260-lun-2"], GuestTraits.Of(guest).Disks);
    }

    [Theory]
    [InlineData(3, "", 8.03, false)]
    [InlineData(16, "", 26.62, true)]
    [InlineData(16, "token_coefficient: 125", 10.45, false)]
    [InlineData(2, "token: 10000|consensus: 12000 # slow links", 22, true)]
    public void The_delay_of_corosync_follows_from_its_file(int nodes, string totem, double seconds, bool hasRemedy)
    {
        var timing = CorosyncTiming.Parse([.. Enumerable.Repeat("  ring0_addr: fd00::1", nodes), .. totem.Split('|')]);

        Assert.Equal(seconds, timing.Delay.TotalSeconds, precision: 2);
        Assert.Equal(hasRemedy, timing.Check().Text.Contains("token_coefficient: 125", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(null, "01-02 11:00")]
    [InlineData("*/2:00", "01-02 14:30")]
    [InlineData("2,22:30", "01-03 03:00")]
    [InlineData("mon..fri 7..10:00/30", "01-05 07:30")]
    [InlineData("sun 01:00 UTC", "01-11 01:30")]
    [InlineData("daily", "01-04 00:30")]
    [InlineData("*-*-15 3:00", "02-15 03:30")]
    [InlineData("02-31", "03-01 00:30")]
    [InlineData("whenever", "03-01 00:30")]
    public void A_replica_is_overdue_half_an_hour_after_its_second_missed_run(string? schedule, string deadline) =>
        Assert.Equal(
            deadline,
            ReplicationSchedule.Deadline(schedule, _synced, TimeZoneInfo.Utc)
                .ToString("MM-dd HH:mm", CultureInfo.InvariantCulture));

    [Fact]
    public void Any_schedule_has_a_deadline_in_the_future()
    {
        const string Alphabet = "0123456789*/.,:- monsat";
        var random = new Random(1);
        for (var round = 0; round < 2000; round++)
        {
            var text = new string(random.GetItems<char>(Alphabet, random.Next(12)));
            Assert.True(ReplicationSchedule.Deadline(text, _synced, TimeZoneInfo.Utc) > _synced, text);
        }
    }

    [Theory]
    [InlineData(null, "No.")]
    [InlineData("pve1", "QEMU: No.")]
    public void The_refusal_of_a_migration_has_the_prefix_that_Proxmox_relays(string? source, string line) =>
        Assert.Equal(
            line,
            GuardedStart.Find(new(), ResourceId.Vm(100), 1, name => name == "PVE_MIGRATED_FROM" ? source : null)!
                .Report("No."));

    [Fact]
    public void A_copy_keeps_the_machine_and_nothing_that_reaches_the_real_guest()
    {
        const string Shown = """
            /usr/bin/taskset --cpu-list 1 /usr/bin/kvm -id 100 -name real -no-shutdown -pidfile /real.pid -daemonize
            -chardev socket,id=qmp,path=/real.qmp -mon chardev=qmp -smbios type=1,uuid=real -vnc unix:/real.vnc
            -drive if=pflash,unit=0,readonly=on,file=/code.fd -drive if=pflash,unit=1,id=drive-efidisk0,file=/real,size=4096
            -chardev socket,path=/real.qga,id=qga0 -chardev socket,id=serial0,path=/real.tty -cpu host -m 64
            -object memory-backend-file,id=ram-node0,size=64M,mem-path=/real -device vfio-pci,host=real
            -blockdev '{"node-name":"drive-scsi0","file":{"image":"real"}}' -device scsi-hd,drive=drive-scsi0
            -drive file=/real,if=none,id=drive-ide2,media=cdrom -device ide-cd,drive=drive-ide2,id=ide2
            -netdev type=tap,id=net0,ifname=real -device virtio-net-pci,netdev=net0 -future /real -machine type=q35
            -device nvme,drive=real
            """;
        var config = Config("vm:100", "ide2: ceph:vm-100-cloudinit,media=cdrom|args: -device nvme,drive=real");

        var copy = new CopyCommand(ShellWords.Split(Shown), config, new("b"), "/scratch");

        var line = string.Join(' ', copy.Arguments);
        Assert.DoesNotContain("real", line, StringComparison.Ordinal);
        Assert.All(
            ["file=/code.fd", "-cpu host -m 64", "ide-cd,id=ide2", "hubport,id=net0", "-machine type=q35"],
            kept => Assert.Contains(kept, line, StringComparison.Ordinal));
        Assert.Equal([("efidisk0", 4096), ("scsi0", null)], copy.Drives.Select(drive => (drive.Key, drive.Bytes)));
        Assert.Equal(
            ["huge pages", "host devices", "medium in ide2", "option -future", "extra QEMU arguments"], copy.Omitted);
    }

    private static ProxmoxConfig Config(string id, string keys) =>
        new(ResourceId.Parse(id), "a", 1, ProxmoxFile.Guest(keys.Split('|')));

    private static DriverDefinition Driver(string id, string keys, params ResourceKind[] guarded)
    {
        var storages = ProxmoxFile.Storages(
            "dir: local|rbd: ceph|rbd: mapped|\tkrbd 1|drbd: linstor|other: plugin|\tshared 1|lvmthin: thin"
                .Split('|').Concat(["iscsi: san", "lvmthin: thin-on-lun", "\tshared 1"]).ToArray());
        var view = new ProxmoxView(
            "a", true, new Dictionary<string, string>(), new Dictionary<ResourceId, ProxmoxConfig>(), storages, [], []);
        return new GuestSummary(Config(id, keys), view with { GuardedKinds = guarded.ToHashSet() })
            .Describe(new("a"), acceptsDataLoss: false).Driver!;
    }
}
