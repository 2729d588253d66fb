using System.Xml.Linq;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Disks;
using AkkaHa.Devices.Host.Hypervisors;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Drivers.Libvirt.Domains;

/// <summary>Reads the disks of running domains from libvirt's status files.</summary>
internal sealed class LiveDisks(LibvirtFiles files) : ILiveDisks
{
    private volatile NetworkDisks? _network;

    private sealed record NetworkDisks(string Stamp, List<(string Name, Guid Uuid, DiskIdentity Disk)> Written);

    public bool HasRecordedGuests => Statuses("vm-*.xml").Length > 0;

    public IReadOnlyList<DiskSwitch> SwitchesOf(ResourceDefinition started)
    {
        var domains = Statuses($"{VmDefinition.NameOf(started.Id)}.xml").Select(Read).OfType<XElement>();
        return
        [
            .. from domain in domains
               where UuidOf(domain) == started.Uuid
               from recorded in started.Disks.Index()
               from live in domain.Devices("disk")
               where live.Get("target", "dev") == DomainXml.TargetOf(recorded.Item.Bus, recorded.Index)
               let path = live.SourcePath()
               where path is not null && live.IsWritable() && !recorded.Item.IsTemporary
                   && !IsSame(recorded.Item.Path, path)
               select new DiskSwitch(recorded.Item.Path, path, live.Format()),
        ];
    }

    // libvirt records a snapshot's job before QEMU switches to the overlay, and the overlay only afterwards.
    public bool WritesOnlyDisksOf(ResourceDefinition guest) => Statuses("*.xml").Select(ReadStatus).Any(status =>
        status?.Element("domain") is { } domain && UuidOf(domain) == guest.Uuid
        && status.Get("job", "async") != "snapshot"
        && domain.Devices("disk").Where(disk => disk.IsWritable()).Select(disk => disk.SourcePath()).OfType<string>()
            .All(path => guest.Disks.Exists(disk => IsSame(disk.Path, path))));

    public ILookup<Guid, string> BackupFiles() =>
        (from status in Statuses("*.xml").Where(HasBackup).Select(ReadStatus)
         where status?.Element("domain") is not null
         from file in status.Elements("backups").Descendants("disk").Elements()
         where file.Name.LocalName is "target" or "scratch" && file.Get("file") is not null
         select (Guest: UuidOf(status.Element("domain")!), Name: Path.GetFileName(file.Get("file")!)))
        .ToLookup(file => file.Guest, file => file.Name);

    public (string Name, Guid Uuid)? NetworkWriterOf(Guid guest, IEnumerable<string> disks)
    {
        var writers =
            from disk in disks.SelectMany(IdentitiesOf)
            where disk.Path is null
            from other in WrittenOnNetwork()
            where other.Uuid != guest && other.Disk.ClashesWith(disk)
            select ((string, Guid)?)($"the domain {other.Name}", other.Uuid);
        return writers.FirstOrDefault();
    }

    private static IEnumerable<DiskIdentity> IdentitiesOf(string path) => DiskNames.Read("", path);

    // libvirt spells a URL in its own way.
    private static bool IsSame(string recorded, string live) =>
        recorded == live || IdentitiesOf(recorded).Any(one => IdentitiesOf(live).Any(one.ClashesWith));

    private static Guid UuidOf(XElement domain) =>
        Guid.TryParse(domain.Element("uuid")?.Value, out var uuid) ? uuid : Guid.Empty;

    private static bool HasBackup(string status) =>
        BestEffort.Read(() => File.ReadAllBytes(status).AsSpan().IndexOf("<domainbackup"u8) >= 0);

    private static XElement? Read(string status) => ReadStatus(status)?.Element("domain");

    private static XElement? ReadStatus(string status) =>
        BestEffort.Read(() => DomainElements.Parse(File.ReadAllText(status)));

    // A failover asks for many guests at once, so the files are parsed only when one has changed.
    private List<(string Name, Guid Uuid, DiskIdentity Disk)> WrittenOnNetwork()
    {
        var statuses = Statuses("*.xml");
        var stamp = string.Join(' ', statuses.Select(status => File.GetLastWriteTimeUtc(status).Ticks));
        if (_network is { } known && known.Stamp == stamp)
            return known.Written;
        List<(string, Guid, DiskIdentity)> written =
        [
            .. from domain in statuses.Select(Read).OfType<XElement>()
               from disk in domain.Devices("disk")
               where disk.Get("type") == "network" && disk.IsWritable() && disk.SourcePath() is not null
               from identity in IdentitiesOf(disk.SourcePath()!)
               select (domain.DomainName(), UuidOf(domain), identity),
        ];
        _network = new(stamp, written);
        return written;
    }

    private string[] Statuses(string pattern) =>
        BestEffort.Read(() => Directory.GetFiles(files.Local(files.Statuses), pattern)) ?? [];
}
