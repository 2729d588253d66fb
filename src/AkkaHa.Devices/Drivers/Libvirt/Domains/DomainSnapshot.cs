using System.Xml.Linq;

namespace AkkaHa.Devices.Drivers.Libvirt.Domains;

/// <summary>The metadata of one snapshot, as <c>virsh snapshot-dumpxml</c> prints it.</summary>
internal sealed record DomainSnapshot(string Name, string Xml, bool IsCurrent)
{
    /// <summary>
    /// The XML for <c>snapshot-create --redefine</c>. A revert to an external snapshot also lists the disks that had
    /// only been added for the next start, and libvirt then refuses its own output.
    /// </summary>
    public string Redefinable()
    {
        var snapshot = DomainElements.Parse(Xml);
        var targets = snapshot.Element("domain")?.Devices("disk").Select(disk => disk.Get("target", "dev")).ToList();
        if (targets is not { Count: > 0 })
            return Xml;
        snapshot.Elements("disks").Elements("disk").Where(disk => !targets.Contains(disk.Get("name"))).Remove();
        return snapshot.Text();
    }
}
