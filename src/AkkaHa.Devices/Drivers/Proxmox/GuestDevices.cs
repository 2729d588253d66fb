using System.Text.RegularExpressions;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Guests;
using AkkaHa.Devices.Drivers.Proxmox.Keys;
using AkkaHa.Devices.Host.Hypervisors;
using AkkaHa.Devices.Inventory.Proxmox;
using AkkaHa.Devices.Linux.Host;

namespace AkkaHa.Devices.Drivers.Proxmox;

/// <summary>The devices and directories of its node that a guest uses, directly or through a mapping.</summary>
internal sealed partial class GuestDevices
{
    private const string AddDevice = "load its driver, or detach it";

    private readonly List<(string Key, Mapping Mapping)> _mapped = [];
    private readonly List<NeededPath> _paths = [];
    private readonly List<(string Key, string Model)> _usbModels = [];
    private readonly List<Claim?> _claims = [];
    private readonly List<LxcMount> _optional;
    private readonly List<string> _snippets = [];
    private readonly bool _isVm;
    private readonly bool _needsKvm;

    public GuestDevices(ProxmoxConfig config)
    {
        _isVm = config.Id.Kind == ResourceKind.Vm;
        _needsKvm = _isVm && ProxmoxFile.IsOn(config.Keys.GetValueOrDefault("kvm", "1"));
        var (arguments, lxc) = (new RawArguments(config), new RawLxc(config));
        _claims.AddRange(QemuClaims.Of(arguments.Words).All);
        foreach (var (key, text) in config.Keys)
            Add(key, GuestKeys.NameOf(key), text);
        _paths.AddRange([.. arguments.Paths, .. lxc.Paths]);
        _optional = [.. lxc.Mounts.Where(mount => mount is { IsOptional: true, IsData: false })];
        // Proxmox reads the snippets only to fill a cloud-init drive.
        if (!config.Keys.Values.Any(value => CloudInitDrive().IsMatch(value)))
            _snippets.Clear();
    }

    public ClaimSet Claims => ClaimSet.Of(_claims);

    /// <summary>Why Proxmox would refuse a live migration; null if these devices are no reason.</summary>
    public string? LiveObstacle => _usbModels is [var (key, _), ..] ? $"its {key} is a USB device of its host" : null;

    /// <summary>The vendor and product by which a USB device is named; null if it is named in another way.</summary>
    public static string? UsbModel(ProxmoxValue value) =>
        VendorAndProduct().Match(value.Option("host") ?? value.Main) is { Success: true } found
            ? $"{found.Groups[1]}:{found.Groups[2]}".ToLowerInvariant()
            : null;

    /// <summary>The devices that this node lacks, and without which Proxmox starts the guest all the same.</summary>
    public IEnumerable<string> MissingOptional(ProxmoxHost host) =>
    [
        .. from usb in _usbModels
           where !new BusDevices(host.Root).HasUsb(usb.Model)
           select $"the USB device {usb.Model} ({usb.Key})",
        .. _optional.Select(mount => mount.Source).Where(source => !Path.Exists(host.Root + source)),
    ];

    /// <summary>The mapping that has no entry for this node; Proxmox refuses the start then.</summary>
    public string? MissingMapping(ProxmoxView view) => (
        from use in _mapped
        where !view.Mappings[use.Mapping].Any()
        select $"its {use.Key} needs the {use.Mapping}, which has no entry for that node").FirstOrDefault();

    /// <summary>The paths that must exist, unless a hookscript creates them.</summary>
    public IReadOnlyList<NeededPath> Paths(ProxmoxView view) =>
    [
        .. _paths,
        .. from use in _mapped
           where use.Mapping.Kind == MappingKind.Directory
           from entry in view.Mappings[use.Mapping]
           select new NeededPath($"its {use.Key}", entry.Option("path"), Remedy: $"see the {use.Mapping}"),
        .. from snippet in _snippets
           let parts = snippet.Split([':', '/'], 3)
           where parts.Length == 3 && view.Storages.ContainsKey(parts[0])
           let directory = view.Storages[parts[0]].DirectoryOf("snippets", "snippets")
           select new NeededPath("its cicustom", $"{directory}/{parts[2]}", Remedy: "put it on a shared storage"),
    ];

    /// <summary>The hardware that this node lacks. Proxmox wants every entry of a mapping to be valid.</summary>
    public IEnumerable<string> MissingHardware(ProxmoxHost host, ProxmoxView view)
    {
        if (_needsKvm && File.Exists(host.Root + "/usr/bin/kvm") && !File.Exists(host.Root + "/dev/kvm"))
            yield return "it has no /dev/kvm (enable virtualization in the firmware)";
        var devices = new BusDevices(host.Root);
        foreach (var (key, mapping) in _mapped)
        {
            foreach (var entry in view.Mappings[mapping].Where(entry => !IsPresent(devices, mapping.Kind, entry)))
                yield return $"its {key} needs the device {entry.Option("id")} of the {mapping}, which is absent";
        }
    }

    // An entry of several functions has the id of its first one, and an address without a function means all of them.
    private static bool IsPresent(BusDevices devices, MappingKind kind, ProxmoxValue entry) =>
        (kind, entry.Option("id")?.ToLowerInvariant(), entry.Option("path")?.Split(';')[0]) switch
        {
            (MappingKind.Pci, { } id, { } address) =>
                devices.PciModel(address.Contains('.') ? address : $"{address}.0") == id,
            (MappingKind.Usb, { } id, { } port) => devices.UsbModel(port) == id,
            (MappingKind.Usb, { } id, null) => devices.HasUsb(id),
            _ => true,
        };

    private void Add(string key, string kind, string text)
    {
        var value = ProxmoxValue.Parse(text);
        void Need(string? path, string remedy) => _paths.Add(new($"its {key}", path, Remedy: remedy));

        if (kind == "hostpci" && value.Option("romfile") is { } rom)
            Need($"/usr/share/kvm/{rom}", NeededPath.Copy);
        switch (kind)
        {
            case "hostpci" or "usb" when value.Option("mapping") is { } name:
                var mapping = new Mapping(kind == "usb" ? MappingKind.Usb : MappingKind.Pci, name);
                _mapped.Add((key, mapping));
                // One card has many mediated devices.
                _claims.Add(value.Option("mdev") is null ? new(mapping.Devices, 1) : null);
                break;
            case "usb" when UsbModel(value) is { } model:
                _usbModels.Add((key, model));
                break;
            case "virtiofs":
                _mapped.Add((key, new(MappingKind.Directory, value.Option("dirid") ?? value.Main)));
                break;
            case "serial" or "parallel":
                Need(value.Main, AddDevice);
                _claims.Add(Claim.Line(value.Main));
                break;
            case "dev" or "rng":
                Need(value.Option("path") ?? value.Option("source") ?? value.Main, AddDevice);
                break;
            case "mp":
                Need(value.Volume, NeededPath.Copy);
                break;
            case "cicustom":
                _snippets.AddRange(value.Options.Values);
                break;
            case "numa":
                foreach (var node in IdSet.Parse(value.Option("hostnodes")?.Replace(';', ',') ?? ""))
                    Need($"/sys/devices/system/node/node{node}", "change its hostnodes");
                break;
            case "hugepages" when text == "1024":
                Need("/sys/kernel/mm/hugepages/hugepages-1048576kB", "choose smaller pages");
                break;
            case "amd-sev":
                Need("/dev/sev", "enable SEV in the firmware");
                break;
            case "arch" when text == "aarch64" && _isVm:
                Need("/usr/share/pve-edk2-firmware/AAVMF_CODE.fd", "install pve-edk2-firmware-aarch64");
                break;
            case "vga" when (value.Option("type") ?? value.Main) == "virtio-gl":
                Need("/dev/dri", "choose another display");
                break;
            default:
                break;
        }
    }

    [GeneratedRegex("^(?:0x)?([0-9a-f]{4}):(?:0x)?([0-9a-f]{4})$", RegexOptions.IgnoreCase)]
    private static partial Regex VendorAndProduct();

    [GeneratedRegex(@"[:/]vm-\d+-cloudinit")]
    private static partial Regex CloudInitDrive();
}
