using System.Xml.Linq;

namespace AkkaHa.Devices.Drivers.Libvirt.Domains;

/// <summary>Finds the elements that tie a domain to one host. All other elements are left to libvirt.</summary>
internal static class DomainObstacles
{
    /// <summary>Describes each such element and its remedy.</summary>
    public static IEnumerable<string> Of(XElement domain, Func<string, bool> isShared) =>
        domain.Devices().Select(device => OfDevice(device, isShared)).OfType<string>().Distinct();

    private static string? OfDevice(XElement device, Func<string, bool> isShared) => device.Name.LocalName switch
    {
        "disk" when device.IsWritable() => OfDisk(device),
        "tpm" when device.Get("backend", "type") is { } type and not "emulator" =>
            $"<tpm> with <backend type='{type}'> keeps its keys on this host. Use <backend type='emulator'>.",
        "hostdev" when device.Get("type") == "usb" && HostDevices.UsbModel(device) is null =>
            "<hostdev type='usb'> names a port of this host. Name the device by <vendor> and <product>, or detach it.",
        "hostdev" when device.Get("type") is not ("usb" or "pci") =>
            $"<hostdev type='{device.Get("type")}'> is a device of this host. Detach it.",
        "filesystem" when device.IsWritable() && device.Get("source", "dir") is { } path && !isShared(path) =>
            $"<filesystem> exports the local directory {path}. Move it to shared storage, or detach it.",
        "shmem" => $"<shmem name='{device.Get("name")}'> shares memory with processes on this host. Detach it.",
        "memory" when device.Element("source")?.Element("path")?.Value is { } path && !isShared(path) =>
            $"<memory model='{device.Get("model")}'> keeps its data in {path} on this host. Detach it.",
        _ => null,
    };

    private static string? OfDisk(XElement disk)
    {
        var name = $"<disk> {disk.Get("target", "dev")}";
        if (disk.Element("shareable") is not null)
            return $"{name} is <shareable/>, but AkkaHa allows one writer per disk. Remove <shareable/> or the disk.";
        var hasPath = disk.SourcePath() is not null || disk.Get("type") == "volume";
        return hasPath || disk.Get("device") == "floppy"
            ? null
            : $"{name} of type '{disk.Get("type")}' is served by this host alone. Move it to shared storage.";
    }
}
