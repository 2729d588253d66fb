using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Linux.Network;

namespace AkkaHa.Devices.Drivers.Proxmox;

/// <summary>A storage in Proxmox, with a type such as <c>nfs</c>, <c>rbd</c> or <c>lvmthin</c>.</summary>
internal sealed record ProxmoxStorage(string Name, string Type, ImmutableSortedDictionary<string, string> Properties)
{
    private const string Images = "images";

    /// <summary>Whether every node sees the same content.</summary>
    public bool IsShared => HasSharedBackend && ProxmoxFile.List(Property("nodes") ?? "").Length != 1;

    /// <summary>Whether it is marked as shared, and of a type that more than one host can use.</summary>
    public bool IsMarkedShared => Type is not ("lvmthin" or "zfspool") && ProxmoxFile.IsOn(Property("shared"));

    /// <summary>The format of a volume, derived from its name.</summary>
    public DiskFormat FormatOf(string volume) =>
        Type is "rbd" or "iscsi" or "iscsidirect" ? DiskFormat.Raw : DiskDefinition.FormatOfName(volume);

    /// <summary>The path or URL at which QEMU opens a volume.</summary>
    /// <exception cref="FormatException">The storage's settings do not determine it.</exception>
    public string PathOf(string volume) => Type switch
    {
        // Boot loaders are often uploaded as ISOs, and attached as disks.
        _ when volume.Split('/', 2) is ["iso", var file] => $"{DirectoryOf("iso", "template/iso")}/{file}",
        "nfs" or "cifs" or "dir" or "cephfs" or "glusterfs" => $"{ImageDirectory}/{ImageOf(volume)}",
        "btrfs" => FormatOf(volume) == DiskFormat.Raw
            ? $"{ImageDirectory}/{Path.ChangeExtension(ImageOf(volume), null)}/disk.raw"
            : $"{ImageDirectory}/{ImageOf(volume)}",
        "rbd" => Rbd(Own(volume)),
        "lvm" => $"/dev/{Required("vgname")}/{volume}",
        // The volume is CHANNEL.ID.LUN.NAME, and only NAME identifies the device.
        "iscsi" => $"/dev/disk/by-id/{(volume.Split('.', 4) is [_, _, _, var device] ? device : volume)}",
        "iscsidirect" =>
            $"iscsi://{HostText.Bracketed(Required("portal"))}/{Required("target")}/"
            + volume.Replace("lun", "", StringComparison.Ordinal),
        _ => throw new FormatException(
            $"The storage '{Name}' is of type {Type}: where its volumes lie is not in its settings. Ask 'pvesm path {Name}:{volume}' on the Proxmox host, and add the guest with 'akkaha add --disk {Name}:PATH'."),
    };

    /// <summary>Whether AkkaHa probes it. Shared storages of other types are left to Proxmox.</summary>
    public bool IsProbed =>
        IsShared && Type is "nfs" or "cifs" or "cephfs" or "glusterfs" or "rbd" or "dir" or "lvm" or "btrfs";

    /// <summary>The root directory of a file-based storage.</summary>
    public string Root => (Property("path") ?? $"/mnt/pve/{Name}").TrimEnd('/');

    /// <summary>Whether only Proxmox's own code can say if it is shared, as for a third party's plugin.</summary>
    public bool IsOfUnknownType =>
        !HasSharedBackend && Type is not ("dir" or "btrfs" or "lvm" or "lvmthin" or "zfspool" or "esxi");

    /// <summary>Whether it is enabled, and has any content that is not known to be something else than disks.</summary>
    public bool HoldsDisks => !ProxmoxFile.IsOn(Property("disable"))
        && ProxmoxFile.List(Property("content") ?? Images)
            .Any(content => content is not ("iso" or "vztmpl" or "backup" or "snippets" or "import" or "none"));

    private bool HasSharedBackend => IsMarkedShared
        || Type is "nfs" or "cifs" or "cephfs" or "glusterfs" or "rbd" or "iscsi" or "iscsidirect" or "zfs" or "drbd"
            or "nvmeof" or "pbs";

    private string ImageDirectory => DirectoryOf(Images, Images);

    internal bool IsOn(string node) =>
        !ProxmoxFile.IsOn(Property("disable")) && ProxmoxFile.List(Property("nodes") ?? node).Contains(node);

    /// <summary>Whether the path is in a directory that all nodes share.</summary>
    internal bool Shares(string path) => IsShared && path.StartsWith(Root + "/", StringComparison.Ordinal);

    internal string DirectoryOf(string content, string usual) =>
        $"{Root}/{ProxmoxValue.Parse(Property("content-dirs") ?? "").Option(content)?.Trim('/') ?? usual}";

    // A linked clone is called BASEID/BASE/ID/NAME; its own image is the second half.
    private static string ImageOf(string volume) =>
        volume.Split('/') is [_, _, var id, var name] ? $"{id}/{name}" : volume;

    private static string Own(string volume) => volume[(volume.LastIndexOf('/') + 1)..];

    // For a Ceph cluster that Proxmox manages, the hosts' ceph.conf supplies everything but the name.
    private string Rbd(string image)
    {
        var space = Property("namespace") is { } name ? name + "/" : "";
        var path = $"rbd:{Property("pool") ?? "rbd"}/{space}{image}";
        var user = Property("username");
        if (Property("monhost") is not { } monitors)
            return user is null ? path : $"{path}:id={user}";
        var hosts = string.Join(';', ProxmoxFile.List(monitors).Select(HostText.Bracketed))
            .Replace(":", "\\:", StringComparison.Ordinal);
        return $"{path}:mon_host={hosts}:auth_client_required=cephx:id={user ?? "admin"}:keyring={Keyring}";
    }

    /// <summary>The path of an external Ceph cluster's keyring on each host; null for other storages.</summary>
    public string? Keyring =>
        Type == "rbd" && Property("monhost") is not null ? $"/etc/pve/priv/ceph/{Name}.keyring" : null;

    public string? Property(string name) => Properties.GetValueOrDefault(name);

    private string Required(string property) =>
        Property(property) ?? throw new FormatException($"The storage '{Name}' has no {property}.");
}
