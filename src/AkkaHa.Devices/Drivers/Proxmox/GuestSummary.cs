using System.Globalization;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Drivers.Proxmox.Keys;
using AkkaHa.Devices.Inventory.Proxmox;
using AkkaHa.Devices.Storage;

namespace AkkaHa.Devices.Drivers.Proxmox;

/// <summary>A volume under its key in the configuration, such as <c>scsi0</c>. A path has no storage.</summary>
internal sealed record GuestVolume(string Key, ProxmoxStorage? Storage, string Image)
{
    public bool IsTpm => Key.StartsWith("tpmstate", StringComparison.Ordinal);

    /// <summary>The path of a LUN or a passed-through disk, which is on no storage that AkkaHa probes.</summary>
    public string? DirectDevice => Storage is { Type: "iscsi" } ? Storage.PathOf(Image)
        : Storage is null && Image.StartsWith("/dev/", StringComparison.Ordinal) ? Image
        : null;
}

/// <summary>What the cluster needs to know about a Proxmox guest: size, disks, and what ties it to a node.</summary>
internal sealed class GuestSummary
{
    private const int DefaultMemoryMib = 512;

    private readonly ProxmoxConfig _config;
    private readonly ProxmoxView _view;
    private readonly List<DiskDefinition> _disks = [];
    private readonly List<string> _hostTies = [];

    public GuestSummary(ProxmoxConfig config, ProxmoxView view)
    {
        (_config, _view) = (config, view);
        foreach (var (key, text) in config.Keys)
        {
            var value = ProxmoxValue.Parse(text);
            switch (string.Concat(key.TakeWhile(char.IsAsciiLetter)))
            {
                case "ide" or "sata" or "scsi" or "virtio" or "efidisk" or "tpmstate" or "rootfs" or "mp":
                    AddVolume(key, value);
                    break;
                case "net" when value.Option("bridge") is { } bridge:
                    Needs.Add(($"the bridge {bridge}", $"/sys/class/net/{bridge}"));
                    if (value.Option("link_down") is null or "0")
                        Bridges.Add(bridge);
                    break;
                case "usb" when GuestDevices.UsbModel(value) is not null:
                    break;
                case "hostpci" or "usb" when value.Option("mapping") is null
                    && (value.Option("host") ?? value.Main) != "spice":
                    _hostTies.Add($"Its {key} is a device of one host. Use a resource mapping, or detach it.");
                    break;
                default:
                    break;
            }
        }

        AddRaw(new RawLxc(config));
        AddRaw(new RawArguments(config));
    }

    public List<string> Datasets { get; } = [];

    public bool HasLocalVolume { get; private set; }

    /// <summary>The sources of its bind mounts that nobody has declared shared. The nodes compare them.</summary>
    public List<string> BindMounts { get; } = [];

    /// <summary>The bridges of its connected NICs.</summary>
    public List<string> Bridges { get; } = [];

    public List<ProxmoxStorage> Storages { get; } = [];

    /// <summary>The local files that a node must have.</summary>
    public List<(string What, string Path)> Needs { get; } = [];

    /// <summary>The volumes that it writes.</summary>
    public List<GuestVolume> Volumes { get; } = [];

    /// <summary>Whether its QEMU is the only Ceph client that writes for it, and it writes nothing else.</summary>
    /// <remarks>The kernel maps a container's volumes, a TPM's state and the images of a storage with krbd.</remarks>
    public bool IsOnLibrbd => _config.Id.Kind == ResourceKind.Vm && Volumes.Count > 0 && Volumes.TrueForAll(volume =>
        volume is { IsTpm: false, Storage.Type: "rbd" } && !ProxmoxFile.IsOn(volume.Storage.Property("krbd")));

    public static int MemoryMib(ProxmoxConfig config)
    {
        var memory = ProxmoxValue.Parse(config.Keys.GetValueOrDefault("memory", ""));
        return Number(memory.Option("current") ?? memory.Main) ?? DefaultMemoryMib;
    }

    public static int Cpus(ProxmoxConfig config) => Number(config.Keys.GetValueOrDefault("vcpus")) ?? MostCpus(config);

    /// <summary>Its CPUs, including those that are not plugged in.</summary>
    public static int MostCpus(ProxmoxConfig config)
    {
        int? Count(string key) => Number(config.Keys.GetValueOrDefault(key));
        return (Count("sockets") ?? Count("smp") ?? 1) * (Count("cores") ?? 1);
    }

    public ResourceDefinition Describe(NodeName node, bool acceptsDataLoss)
    {
        var id = _config.Id;
        var name = _config.Keys.GetValueOrDefault(id.Kind == ResourceKind.Vm ? "name" : "hostname", "");
        var unaccepted = Datasets.Count > 0 && !acceptsDataLoss
            ? $"It has a replicated disk now. Remove it from HA, then run: akkaha add {id} --replicated"
            : null;
        var isGuarded = ProxmoxHook.IsGuard(_config.Hookscript) || _view.GuardedKinds.Contains(id.Kind);
        return new(id, ProxmoxHost.UuidOf(id), name, MemoryMib(_config), Cpus(_config), [.. _disks])
        {
            OnShutdown = GuestShutdownPolicy.Stop,
            Driver = new(DriverDefinition.Proxmox)
            {
                Source = node,
                Content = acceptsDataLoss ? DriverDefinition.Replicated : "",
                BoundBecause = _hostTies.FirstOrDefault() ?? unaccepted,
                Claims = new GuestDevices(_config).Claims,
                Startup = Startup(),
                Platform = new(name, IsOnLibrbd && isGuarded, _view.Corosync.Delay)
                {
                    BlockDevices = string.Join('\n', Volumes.Select(volume => volume.DirectDevice).OfType<string>()),
                },
            },
        };
    }

    private void AddRaw(RawLxc lxc)
    {
        Needs.AddRange(lxc.Links.Select(link => ($"the interface {link}", $"/sys/class/net/{link}")));
        BindMounts.AddRange(lxc.Mounts.Where(mount => mount.IsData).Select(mount => mount.Source));
        _hostTies.AddRange(
            from mount in lxc.Mounts
            where mount.IsDisk
            select $"Its {RawLxc.MountEntry} names the disk {mount.Source}, which is on no storage. "
                + "If all nodes have it, make it a mount point with shared=1.");
    }

    private void AddRaw(RawArguments arguments)
    {
        _hostTies.AddRange(
            from path in arguments.Written
            where !_view.Storages.Values.Any(storage => storage.Shares(path))
            select $"Its args let it write {path}, which is on no shared storage. "
                + "Move it there, or make it read-only.");
        if (arguments.HasHostDevice)
            _hostTies.Add("Its args name a device of one host. Use a resource mapping, or detach it.");
    }

    private void AddVolume(string key, ProxmoxValue value)
    {
        var (volume, isCd) = (value.Volume, value.IsCd);
        var (name, image) = volume is not ['/', ..] && volume.Split(':', 2) is [var prefix, var rest]
            ? (prefix, rest)
            : ("", volume);
        var storage = _view.Storages.GetValueOrDefault(name);
        if (!isCd && volume != "none")
            Volumes.Add(new(key, storage, image));
        if (storage is null)
        {
            if (isCd && volume is ['/', ..])
                Needs.Add(($"the CD image {volume}", volume));
            if (isCd || volume == "none" || value.Has("shared"))
                return;
            if (key.StartsWith("mp", StringComparison.Ordinal) && volume is ['/', ..] && !DiskPath.IsDevice(volume))
                BindMounts.Add(volume);
            else
                _hostTies.Add($"Its {key} ({volume}) is on no storage. If all nodes have it, mark it with shared=1.");
            return;
        }

        Storages.Add(storage);
        if (isCd)
        {
            if (!storage.IsShared && value.IsIso)
                Needs.Add(($"the CD image {volume}", storage.PathOf(image)));
        }
        else if (storage.IsProbed)
        {
            var options = value.Has("ro") ? "readonly=on" : "";
            _disks.Add(new(name, storage.PathOf(image)) { Format = storage.FormatOf(image), Options = options });
        }
        else if (storage.Type == "zfspool" && HasReplicationJob() && ProxmoxFile.IsOn(value.Option("replicate") ?? "1"))
        {
            Datasets.Add($"{storage.Property("pool")}/{image.Split('/')[^1]}");
        }
        else if (!storage.IsShared && !storage.IsMarkedShared)
        {
            HasLocalVolume = true;
            var remedy = storage.Type == "zfspool" ? ", or replicate it" : "";
            _hostTies.Add($"Its {key} is on the local storage {name}. Move it to a shared storage{remedy}.");
        }
    }

    private PlatformStartup? Startup()
    {
        if (!_config.Keys.TryGetValue("startup", out var text))
            return null;
        var value = ProxmoxValue.Parse(text);
        var (order, up) = (Whole(value.Option("order") ?? value.Main), Whole(value.Option("up")) ?? 0);
        var down = Whole(value.Option("down"));
        return new(order, TimeSpan.FromSeconds(up), down is null ? null : TimeSpan.FromSeconds(down.Value));
    }

    private bool HasReplicationJob() => _view.JobsOf(_config.Id).Any();

    private static int? Number(string? text) => Whole(text) is > 0 and var number ? number : null;

    private static int? Whole(string? text) =>
        int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : null;
}
