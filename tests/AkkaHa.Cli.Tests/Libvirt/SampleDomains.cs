namespace AkkaHa.Cli.Tests.Libvirt;

/// <summary>Domains that differ in the ways real ones do. Each has the disk NAME.qcow2.</summary>
internal sealed class SampleDomains(string shared)
{
    public const string Secret = "7d0c1c5e-3f41-4b53-9d0a-5a2f6a1b0001";

    private const string Bios = "<os><type machine='pc'>hvm</type></os>";
    private const string Q35 = "<os><type machine='q35'>hvm</type></os>";
    private const string Tpm = "<tpm model='tpm-tis'><backend type='emulator' version='2.0'/></tpm>";

    public Dictionary<string, string> All => new[]
    {
        Domain("plain"),
        Domain("windows", $"{Tpm}<input type='tablet' bus='usb'/>", """
            <os firmware='efi'><type machine='q35'>hvm</type></os><genid/><clock offset='localtime'/>
            <features><acpi/><hyperv><relaxed state='on'/></hyperv></features>
            """),
        Domain("luks", $"""
            <disk type='file'><driver type='raw'/><source file='{shared}/data.luks'/><target dev='vdb'/>
            <encryption format='luks'><secret type='passphrase' uuid='{Secret}'/></encryption></disk>
            """),
        Domain("console", """
            <graphics type='vnc' passwd='p&amp;ss'/><serial type='pty'/>
            <channel type='unix'><target type='virtio' name='org.qemu.guest_agent.0'/></channel>
            """),
        Domain("café & bar", "", Bios + """
            <title>Café &lt;1&gt;</title><description>two
              lines, "quoted" </description>
            <metadata><app:tags xmlns:app='urn:example'><app:tag>shop</app:tag></app:tags></metadata>
            """),
        Domain("smbios", Cdrom, """
            <os><type machine='pc'>hvm</type><smbios mode='sysinfo'/></os>
            <sysinfo type='smbios'><system><entry name='serial'>SN-4711</entry></system></sysinfo>
            """),
        Domain("scsi", $"""
            {Cdrom}<controller type='scsi' model='virtio-scsi'/>
            <disk type='volume'><driver type='qcow2' discard='unmap'/><source pool='vms' volume='volume.qcow2'/>
            <target dev='sdc' bus='scsi'/><iotune><total_iops_sec>500</total_iops_sec></iotune></disk>
            """, Q35),
        Domain("numa", "<watchdog model='i6300esb' action='reset'/>", Q35 + """
            <vcpu current='1'>2</vcpu><cpu><model>qemu64</model><topology sockets='1' cores='2' threads='1'/>
            <numa><cell cpus='0-1' memory='128' unit='MiB'/></numa></cpu>
            """),
        Domain("nics", """
            <interface type='user'><model type='e1000'/><rom enabled='no'/><link state='down'/>
            <address type='pci' bus='0' slot='0x12'/></interface>
            <graphics type='spice' autoport='yes'/><redirdev bus='usb' type='spicevmc'/><sound model='ich9'/>
            <channel type='spicevmc'><target type='virtio' name='com.redhat.spice.0'/></channel>
            <rng model='virtio'><backend model='random'>/dev/urandom</backend></rng>
            """),
        Domain("arguments", "", Bios + """
            <commandline xmlns='http://libvirt.org/schemas/domain/qemu/1.0'>
            <arg value='-fw_cfg'/><arg value='name=opt/example,string=1'/></commandline>
            """),
        Domain("off", Tpm),
    }.ToDictionary();

    private string Cdrom =>
        $"<disk type='file' device='cdrom'><source file='{shared}/install.iso'/><target dev='sda' bus='sata'/></disk>";

    public (string Name, string Xml) Domain(string name, string devices = "", string machine = Bios)
    {
        var escaped = System.Security.SecurityElement.Escape(name);
        return (name, $"""
            <domain type='qemu'><name>{escaped}</name><memory unit='MiB'>128</memory>{machine}<devices>
            <disk type='file'><driver type='qcow2'/><source file='{shared}/{escaped}.qcow2'/><target dev='vda'/></disk>
            {devices}</devices></domain>
            """);
    }
}
