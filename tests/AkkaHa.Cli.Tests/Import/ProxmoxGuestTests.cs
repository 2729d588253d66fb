using AkkaHa.Cli.Import;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Guests;
using AkkaHa.Devices.Drivers.Proxmox;

namespace AkkaHa.Cli.Tests.Import;

public sealed class ProxmoxGuestTests
{
    private const string Storages = """
        dir: local
        	path /var/lib/vz
        	content iso,vztmpl,backup

        lvmthin: local-lvm
        	thinpool data
        	vgname pve
        	content rootdir,images

        nfs: nfs-vm
        	export /export/vm
        	path /mnt/pve/nfs-vm
        	server 10.0.2.9
        	content images

        rbd: ceph
        	pool vms
        	content images

        rbd: far-ceph
        	pool vms
        	namespace team-a
        	monhost 10.0.3.1 10.0.3.2:6789 fd00::3
        	username guests

        iscsi: san
        	portal 10.0.2.1
        	target iqn.2003-01.org.example:disks

        iscsidirect: san-direct
        	portal 10.0.2.1
        	target iqn.2003-01.org.example:disks

        zfs: zfs-san
        	pool tank

        lvm: shared-lvm
        	vgname vg-shared
        	shared 1

        cifs: share
        	path /mnt/pve/share
        	content-dirs images=vms/images,iso=isos

        nfs: one-node
        	path /mnt/pve/one-node
        	nodes pve1
        """;

    private const string HyperV = ",hv-spinlocks=0x1fff,hv-vapic,hv-time,hv-reset,hv-vpindex,hv-runtime,hv-relaxed"
        + ",hv-synic,hv-stimer,hv-ipi";

    private const string Guest = """
        # a comment
        agent: 1
        boot: order=virtio0;ide2;net0
        bios: ovmf
        cores: 2
        efidisk0: nfs-vm:100/vm-100-disk-1.raw,efitype=4m,size=528K
        ide2: local:iso/debian.iso,media=cdrom,size=600M
        memory: 2048
        name: web
        net0: virtio=BC:24:11:00:00:01,bridge=vmbr0,firewall=1,tag=20
        net1: e1000=BC:24:11:00:00:02,bridge=vmbr1
        scsi1: ceph:vm-100-disk-2,cache=writeback,size=8G
        scsihw: virtio-scsi-pci
        smbios1: uuid=6a3ff6a5-6f0a-4e4c-b9c1-0d1c3d6e0101
        sockets: 2
        virtio0: nfs-vm:100/vm-100-disk-0.qcow2,cache=directsync,size=32G

        [before-upgrade]
        memory: 512
        scsi1: local-lvm:vm-100-disk-2,size=8G
        """;

    [Fact]
    public void A_guest_is_imported_in_its_current_state_with_notes_on_what_is_omitted()
    {
        var guest = Read(Guest);

        var definition = guest.Definition;
        Assert.Equal(("web", 2048, 4, "6a3ff6a5-6f0a-4e4c-b9c1-0d1c3d6e0101"), (definition.Name, definition.MemoryMib, definition.Cpus, definition.Uuid.ToString()));
        Assert.Equal(
            [("nfs-vm", "/mnt/pve/nfs-vm/images/100/vm-100-disk-0.qcow2", DiskFormat.Qcow2, DiskBus.Virtio, DiskCache.DirectSync), ("ceph", "rbd:vms/vm-100-disk-2", DiskFormat.Raw, DiskBus.Scsi, DiskCache.None)],
            definition.Disks.Select(d => (d.Storage, d.Path, d.Format, d.Bus, d.Cache)));
        Assert.Equal([("vmbr0v20", "BC:24:11:00:00:01", "virtio-net-pci"), ("vmbr1", "BC:24:11:00:00:02", "e1000")], definition.Hardware.Nics.Select(n => (n.Bridge, n.Mac, n.Model)));
        Assert.Equal("/mnt/pve/nfs-vm/images/100/vm-100-disk-1.raw", definition.Hardware.Firmware!.Variables!.Path);
        Assert.Equal(2, definition.Hardware.Sockets);
        foreach (var told in new[] { "agent: 1", "ide2: the CD-ROM", "net0: VLAN 20", "net0: its firewall", "scsi1: cache=writeback would lose writes" })
            Assert.Contains(guest.Notes, note => note.StartsWith(told, StringComparison.Ordinal));
        Assert.Equal(["balloon", "tablet"], guest.Notes.Skip(5).Select(note => note.Split(':')[0]));
    }

    [Theory]
    [InlineData("ostype: win10", true, true)]
    [InlineData("ostype: w2k8", true, false)]
    [InlineData("ostype: win7\nbios: ovmf", false, false)]
    [InlineData("ostype: l26", false, false)]
    public void Windows_keeps_its_enlightenments(string settings, bool hasTime, bool hasTimer)
    {
        var flags = Read($"virtio0: ceph:vm-100-disk-0\n{settings}").Definition.Hardware.Cpu!.Split(',');

        Assert.Equal((hasTime, hasTimer), (flags.Contains("hv-time"), flags.Contains("hv-stimer")));
    }

    [Theory]
    [InlineData("", "")]
    [InlineData("sockets: 2\ncores: 2\nvcpus: 3", "sockets")]
    [InlineData("numa: 1\nmachine: q35,viommu=intel\ncpu: host,phys-bits=40", "cpu numa machine")]
    public void Hardware_that_changes_is_named(string settings, string notes) => Assert.Equal(
        notes,
        string.Join(' ', Read($"virtio0: ceph:vm-100-disk-0\nballoon: 0\ntablet: 0\n{settings}").Notes
            .Select(note => note.Split(':')[0])));

    [Theory]
    [InlineData("nfs-vm", "/mnt/pve/nfs-vm/template/iso/loader.iso")]
    [InlineData("share", "/mnt/pve/share/isos/loader.iso")]
    public void An_ISO_that_is_attached_as_a_disk_is_found_among_the_ISOs(string storage, string path) =>
        Assert.Equal(path, Read($"sata0: {storage}:iso/loader.iso,media=disk").Definition.Disks[0].Path);

    [Theory]
    [InlineData(
        "nfs-vm:100/vm-100-disk-0.qcow2", "local-lvm:vm-100-disk-0",
        "its disk virtio0 is on 'local-lvm' of type lvmthin, which no other node can reach")]
    [InlineData(
        "nfs-vm:100/vm-100-disk-0.qcow2", "elsewhere:vm-100-disk-0",
        "the storage 'elsewhere' of its disk virtio0 is not in the storage configuration")]
    [InlineData(
        "nfs-vm:100/vm-100-disk-0.qcow2", "/dev/sdb", "its disk virtio0 ('/dev/sdb') is not on shared storage")]
    [InlineData("cores: 2", "onboot: 1", "starts when its host boots (onboot: 1)")]
    [InlineData("memory: 2048", "memory: much", "memory is 'much' in that file; expected a whole number above 0")]
    public void A_guest_that_cannot_be_highly_available_is_refused_with_the_reason(string right, string wrong, string message) =>
        Assert.Contains(message, Assert.Throws<FormatException>(() => Read(Guest.Replace(right, wrong, StringComparison.Ordinal))).Message, StringComparison.Ordinal);

    [Theory]
    [InlineData("template: 1", "is a template", "qm clone 100 NEWID")]
    [InlineData("lock: backup", "locked (lock: backup)", "qm unlock 100")]
    [InlineData("lock: suspended", "suspended to disk", "shut it down")]
    [InlineData("tpmstate0: ceph:vm-100-disk-9,size=4M,version=v2.0", "have no TPM", "--without tpmstate0")]
    [InlineData("hostpci0: 0000:01:00,pcie=1", "a host device", "--without hostpci0")]
    [InlineData("usb1: host=1234:5678", "a host device", "--without usb1")]
    [InlineData("serial1: /dev/ttyS0", "a host device", "--without serial1")]
    [InlineData("virtiofs0: shared", "a host directory", "--without virtiofs0")]
    public void A_host_specific_feature_is_refused_with_a_remedy(string line, string reason, string wayOut)
    {
        var message = Assert.Throws<FormatException>(() => Read($"{Guest.Split('[')[0]}{line}\n")).Message;
        Assert.Contains(reason, message, StringComparison.Ordinal);
        Assert.Contains(wayOut, message, StringComparison.Ordinal);
    }

    [Fact]
    public void An_operator_can_skip_a_device_but_not_the_template_flag()
    {
        Assert.NotEmpty(Read("scsi0: ceph:vm-100-disk-0\nusb0: host=1234:5678", without: "usb0").Definition.Disks);
        Assert.Contains("is a template", Assert.Throws<FormatException>(() => Read("scsi0: ceph:vm-100-disk-0\ntemplate: 1", without: "template")).Message, StringComparison.Ordinal);
        Assert.Contains("no such key", Assert.Throws<FormatException>(() => Read("scsi0: ceph:vm-100-disk-0", without: "usb7")).Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("nfs-vm:205/base-205-disk-0.qcow2/209/vm-209-disk-0.qcow2", "/mnt/pve/nfs-vm/images/209/vm-209-disk-0.qcow2", DiskFormat.Qcow2)]
    [InlineData("nfs-vm:100/vm-100-disk-0.vmdk", "/mnt/pve/nfs-vm/images/100/vm-100-disk-0.vmdk", DiskFormat.Vmdk)]
    [InlineData("ceph:base-205-disk-0/vm-209-disk-0", "rbd:vms/vm-209-disk-0", DiskFormat.Raw)]
    [InlineData(
        "far-ceph:vm-100-disk-0",
        @"rbd:vms/team-a/vm-100-disk-0:mon_host=10.0.3.1;10.0.3.2\:6789;[fd00\:\:3]:auth_client_required=cephx"
        + ":id=guests:keyring=/etc/pve/priv/ceph/far-ceph.keyring",
        DiskFormat.Raw)]
    [InlineData("san:0.0.1.scsi-36001405aa", "/dev/disk/by-id/scsi-36001405aa", DiskFormat.Raw)]
    [InlineData("san-direct:lun3", "iscsi://10.0.2.1/iqn.2003-01.org.example:disks/3", DiskFormat.Raw)]
    [InlineData("shared-lvm:vm-100-disk-0.qcow2", "/dev/vg-shared/vm-100-disk-0.qcow2", DiskFormat.Qcow2)]
    [InlineData("share:100/vm-100-disk-0.raw", "/mnt/pve/share/vms/images/100/vm-100-disk-0.raw", DiskFormat.Raw)]
    public void A_disk_is_found_where_Proxmox_keeps_it(string volume, string path, DiskFormat format)
    {
        var disk = Assert.Single(Read($"scsi0: {volume},size=32G").Definition.Disks);
        Assert.Equal((path, format), (disk.Path, disk.Format));
    }

    [Theory]
    [InlineData("zfs-san:vm-100-disk-0", "pvesm path zfs-san:vm-100-disk-0")]
    [InlineData("one-node:100/vm-100-disk-0.raw", "which no other node can reach")]
    public void A_disk_that_cannot_be_found_or_reached_is_refused(string volume, string message) =>
        Assert.Contains(message, Assert.Throws<FormatException>(() => Read($"scsi0: {volume}")).Message, StringComparison.Ordinal);

    [Theory]
    [InlineData("scsi0: ceph:a,ro=1,serial=DATA%2001", "readonly=on,serial=DATA 01,bootindex=100")]
    [InlineData("scsi0: ceph:a,snapshot=on,ssd=1", "snapshot=on,rotation_rate=1,bootindex=100")]
    [InlineData("scsi0: ceph:a,discard=on", "discard=on,detect-zeroes=unmap,bootindex=100")]
    [InlineData("scsi0: ceph:a,mbps_rd=1.5,iops_wr_max=300,iothread=1,backup=0", "throttling.iops-write-max=300,throttling.bps-read=1572864,bootindex=100")]
    [InlineData("scsi0: ceph:a,wwn=0x5000c50015ea71aa,vendor=ACME", "vendor=ACME,wwn=0x5000c50015ea71aa,bootindex=100")]
    public void Disk_options_are_translated_to_QEMU_options(string line, string options)
    {
        var disk = Assert.Single(Read(line).Definition.Disks);
        Assert.Equal(options, disk.Options);
        Assert.Null(DeviceOptions.DiskProblem(disk.Options));
    }

    [Theory]
    [InlineData("boot: order=ide2;scsi1;net0\nide2: none,media=cdrom", "b a", "bootindex=100,scsi-id=0,lun=1 scsi-id=0,lun=0")]
    [InlineData("boot: order=net0;scsi0", "a b", "bootindex=101 ")]
    [InlineData("boot: dcn\nbootdisk: scsi1", "b a", "bootindex=100,scsi-id=0,lun=1 scsi-id=0,lun=0")]
    [InlineData("name: web", "a b", "bootindex=100 ")]
    public void The_boot_order_is_kept_and_a_CD_ROM_that_comes_first_is_not_a_disk(string boot, string disks, string options)
    {
        var definition = Read($"{boot}\nscsi0: ceph:a\nscsi1: ceph:b\nscsihw: virtio-scsi-pci\nnet0: virtio=BC:24:11:00:00:01,bridge=vmbr0").Definition;
        Assert.Equal(disks, string.Join(' ', definition.Disks.Select(d => d.Path["rbd:vms/".Length..])));
        Assert.Equal(options, string.Join(' ', definition.Disks.Select(d => d.Options)));
    }

    [Theory]
    [InlineData("", "lsi")]
    [InlineData("scsihw: virtio-scsi-single", "virtio-scsi-pci")]
    [InlineData("scsihw: megasas", "megasas")]
    public void A_guest_keeps_its_SCSI_controller_including_the_implicit_default(string line, string controller) =>
        Assert.Equal(controller, Read($"scsi0: ceph:a\n{line}").Definition.Hardware.ScsiController);

    [Theory]
    [InlineData("e1000e=BC:24:11:00:00:01,bridge=vmbr0", "e1000e", "vmbr0")]
    [InlineData("i82551=BC:24:11:00:00:01,bridge=vmbr0", "i82551", "vmbr0")]
    [InlineData("model=virtio,macaddr=BC:24:11:00:00:01,bridge=vmbr0", "virtio-net-pci", "vmbr0")]
    [InlineData("pcnet=BC:24:11:00:00:01", "pcnet", "user")]
    public void A_NIC_keeps_its_model_address_and_slot(string card, string model, string bridge)
    {
        var nic = Assert.Single(Read($"scsi0: ceph:a\nnet1: {card}").Definition.Hardware.Nics);
        Assert.Equal((model, "BC:24:11:00:00:01", bridge, "bus=pci.0,addr=0x13,bootindex=101", false), (nic.Model, nic.Mac, nic.Bridge, nic.Options, nic.IsUnplugged));
        Assert.Null(DeviceOptions.NicProblem(nic.Options));
    }

    [Fact]
    public void A_disconnected_NIC_stays_disconnected() =>
        Assert.True(Assert.Single(Read("scsi0: ceph:a\nnet0: virtio=BC:24:11:00:00:01,bridge=vmbr0,link_down=1").Definition.Hardware.Nics).IsUnplugged);

    [Fact]
    public void Arguments_are_split_as_a_shell_splits_them()
    {
        string[] Arguments(string args) => [.. Read($"scsi0: ceph:a\nargs: {args}").Definition.Hardware.ExtraArguments];
        Assert.Equal(["-cpu", "qemu64,+kvm_pv_unhalt", "-smbios", "type=0,vendor=A B"], Arguments("""-cpu 'qemu64,+kvm_pv_unhalt' -smbios "type=0,vendor=A B" """));
        Assert.Equal(["-device", "x,a=b c", ""], Arguments(@"-device x,a=b\ c ''"));
        Assert.Contains(
            "unterminated quote", Assert.Throws<FormatException>(() => Arguments("-cpu 'host")).Message,
            StringComparison.Ordinal);
        Assert.Contains("--without args", Assert.Throws<FormatException>(() => Arguments("--snapshot")).Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("efidisk0: nfs-vm:100/vm-100-disk-1.qcow2,efitype=4m,size=528K", "/usr/share/OVMF/OVMF_CODE_4M.fd", DiskFormat.Qcow2, "")]
    [InlineData("efidisk0: ceph:vm-100-disk-1,efitype=4m,size=4M", "/usr/share/OVMF/OVMF_CODE_4M.fd", DiskFormat.Raw, "size=540672")]
    [InlineData("efidisk0: ceph:vm-100-disk-1,size=1M", "/usr/share/OVMF/OVMF_CODE.fd", DiskFormat.Raw, "size=131072")]
    [InlineData("machine: q35\nefidisk0: ceph:vm-100-disk-1,efitype=4m,pre-enrolled-keys=1", "/usr/share/OVMF/OVMF_CODE_4M.secboot.fd", DiskFormat.Raw, "size=540672")]
    public void Firmware_keeps_its_kind_and_the_layout_of_its_variables(string lines, string code, DiskFormat format, string options)
    {
        var firmware = Read($"bios: ovmf\nscsi0: ceph:a\n{lines}").Definition.Hardware.Firmware!;
        Assert.Equal((code, format, options), (firmware.Code, firmware.Variables!.Format, firmware.Variables.Options));
    }

    [Theory]
    [InlineData("", "pc", "kvm64,+lahf_lm,+sep", false)]
    [InlineData("machine: pc-q35-8.1+pve0\ncpu: host,flags=+aes;-pcid,hidden=1", "pc-q35-8.1", "host,+aes,-pcid,kvm=off", false)]
    [InlineData("ostype: win11\nmachine: q35\ncpu: x86-64-v2-AES", "pc-q35-5.1", "x86-64-v2,+aes" + HyperV, true)]
    [InlineData(
        "ostype: win11\nmeta: creation-qemu=9.2.0,ctime=1\nlocaltime: 0", "pc-i440fx-9.2",
        "kvm64,+lahf_lm,+sep" + HyperV, false)]
    public void Machine_type_CPU_and_clock_are_preserved(string lines, string machine, string cpu, bool localTime)
    {
        var hardware = Read($"scsi0: ceph:a\n{lines}").Definition.Hardware;
        Assert.Equal((machine, cpu, localTime), (hardware.Machine, hardware.Cpu, hardware.HasLocalTime));
    }

    [Fact]
    public void Hot_pluggable_CPUs_are_not_counted()
    {
        var definition = Read("scsi0: ceph:a\nsockets: 2\ncores: 4\nvcpus: 2").Definition;
        Assert.Equal((2, 2), (definition.Cpus, definition.Hardware.Sockets));
    }

    [Fact]
    public void Pending_changes_are_applied()
    {
        var definition = Read("memory: 1024\nscsi0: ceph:a\nnet0: virtio,bridge=vmbr0\n[PENDING]\nmemory: 2048\ndelete: !net0\n[old]\nmemory: 1").Definition;
        Assert.Equal((2048, 0), (definition.MemoryMib, definition.Hardware.Nics.Count));
    }

    [Fact]
    public void No_note_contains_a_password()
    {
        var notes = Read(
            "scsi0: ceph:a\nciuser: admin\ncipassword: $5$secret\nipconfig0: ip=dhcp\nballoon: 0\ntablet: 0").Notes;
        Assert.Contains("ciuser", Assert.Single(notes), StringComparison.Ordinal);
        Assert.DoesNotContain("secret", Assert.Single(notes), StringComparison.Ordinal);
    }

    private static ImportedGuest Read(string text, params string[] without) =>
        ProxmoxGuest.Read(ResourceId.Vm(100), Guid.Empty, text.Split('\n'), ProxmoxFile.Storages(Storages.Split('\n')), ha: null, without);
}
