using System.Xml.Linq;
using AkkaHa.Devices.Linux.Host;

namespace AkkaHa.Devices.Drivers.Libvirt;

/// <summary>
/// libvirt knows the kernel's CephFS client as shared and coherent, but treats <c>ceph-fuse</c> as a local file system
/// and refuses to migrate its guests.
/// </summary>
internal static class CephFuseDisks
{
    /// <summary>
    /// Whether libvirt's check of the disks must be skipped, and can be: at least one writable disk is on
    /// <c>ceph-fuse</c>, and all others are network disks, which that check accepts.
    /// </summary>
    /// <param name="domainXml">The running domain.</param>
    /// <param name="mounts">The mount table. No share is touched, as it may hang.</param>
    public static bool NeedOverride(string domainXml, IReadOnlyList<MountEntry> mounts)
    {
        var files = XElement.Parse(domainXml).Elements("devices").Elements("disk")
            .Where(disk => disk.Element("readonly") is null && (string?)disk.Attribute("type") != "network")
            .Elements("source").Select(source => (string?)source.Attribute("file")).ToList();
        return files.Count > 0
            && files.All(file => file is not null && Mounts.EntryOf(file, mounts)?.Mount.Type == "fuse.ceph-fuse");
    }
}
