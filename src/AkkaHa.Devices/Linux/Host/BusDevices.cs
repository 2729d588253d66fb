namespace AkkaHa.Devices.Linux.Host;

/// <summary>Finds PCI and USB devices in sysfs. A model is vendor and product, as in <c>8086:10fb</c>.</summary>
/// <param name="root">A prefix of all paths.</param>
internal sealed class BusDevices(string root = "")
{
    private string Usb => $"{root}/sys/bus/usb/devices";

    /// <summary>The model at an address; null if nothing is there.</summary>
    public string? PciModel(string address) => ModelIn($"{root}/sys/bus/pci/devices/{address}", "vendor", "device");

    /// <summary>The model at a port such as <c>1-2.3</c>; null if nothing is there.</summary>
    public string? UsbModel(string port) => ModelIn($"{Usb}/{port}", "idVendor", "idProduct");

    public bool HasUsb(string model) =>
        Directory.Exists(Usb)
        && Directory.EnumerateDirectories(Usb).Any(port => UsbModel(Path.GetFileName(port)) == model);

    private static string? ModelIn(string directory, params string[] files) => File.Exists($"{directory}/{files[0]}")
        ? string.Join(':', files.Select(file => File.ReadAllText($"{directory}/{file}").Trim()))
            .Replace("0x", "", StringComparison.Ordinal)
        : null;
}
