using AkkaHa.Core.Model.Guests;
using AkkaHa.Devices.Host.Hypervisors;
using AkkaHa.Devices.Host.Qemu;
using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Drivers.Proxmox.Keys;

/// <summary>What the <c>args</c> of a VM, which Proxmox passes on to QEMU, need of a host.</summary>
internal sealed class RawArguments
{
    private const string User = "its args";

    private readonly List<NeededPath> _paths = [];

    public RawArguments(ProxmoxConfig config)
    {
        if (!config.Keys.TryGetValue("args", out var text))
            return;
        try
        {
            Words = ShellWords.Split(text);
        }
        catch (FormatException)
        {
            Unjudged.Add("args");
        }

        foreach (var (option, value) in QemuOptions.Of(Words))
            Add(option, value, QemuNeeds.Properties(value));
    }

    public IReadOnlyList<string> Words { get; } = [];

    /// <summary>The disks and directories that the guest can write.</summary>
    public List<string> Written { get; } = [];

    public bool HasHostDevice { get; private set; }

    public List<string> Unjudged { get; } = [];

    public IEnumerable<NeededPath> Paths => _paths.Concat(QemuNeeds.Of(Words).Paths);

    private void Add(string option, string value, Dictionary<string, string> properties)
    {
        string? Of(string key) => properties.GetValueOrDefault(key);
        bool IsOn(string key) => Of("") == key || Of(key)?.ToLowerInvariant() is "on" or "yes" or "true";

        var isReadOnly = IsOn("readonly") || IsOn("read-only") || IsOn("snapshot") || Of("media") == "cdrom";
        switch (option, Of("driver") ?? Of("qom-type") ?? Of(""))
        {
            case ("kernel" or "initrd" or "dtb" or "cdrom" or "option-rom" or "mem-path", _):
                Need(Of(""));
                break;
            case ("hda" or "hdb" or "hdc" or "hdd" or "fda" or "fdb" or "sd" or "pflash" or "mtdblock", _):
                AddData(value, isReadOnly: false);
                break;
            case ("blockdev", _) when Of("file") is ['{', ..] inner:
                AddData(QemuNeeds.Properties(inner).GetValueOrDefault("filename"), isReadOnly);
                break;
            case ("drive" or "blockdev", _):
                AddData(Of("filename") ?? Of("file.filename") ?? Of("file"), isReadOnly);
                break;
            case ("virtfs" or "fsdev", _):
                AddData(Of("path"), isReadOnly);
                break;
            case ("chardev", "file"):
            case ("chardev", "socket") when IsOn("server"):
                Need(Path.GetDirectoryName(Of("path")));
                break;
            case ("chardev", "socket") when (Of("reconnect") ?? Of("reconnect-ms")) is null:
            case ("chardev", "serial" or "parallel"):
                Need(Of("path"));
                break;
            case ("serial" or "parallel", _):
                Need(value);
                break;
            case ("object", _):
                Need(Of("evdev") ?? Of("filename") ?? Path.GetDirectoryName(Of("mem-path")));
                break;
            case ("netdev", _):
                Need(Of("script"));
                break;
            case ("device", "vfio-pci" or "vfio-pci-nohotplug"):
            case ("device", "usb-host") when Of("vendorid") is null:
                HasHostDevice = true;
                break;
            case ("device", _):
                Need(Of("file") ?? Of("evdev"));
                break;
            case ("readconfig", _):
                Need(value);
                Unjudged.Add("args -readconfig");
                break;
            default:
                break;
        }
    }

    private void Need(string? path) => _paths.Add(new(User, path));

    private void AddData(string? path, bool isReadOnly)
    {
        Need(path);
        if (path is ['/', ..] && !isReadOnly)
            Written.Add(path);
    }
}
