using System.Globalization;
using System.Xml.Linq;
using AkkaHa.Core.Model;

namespace AkkaHa.Devices.Drivers.Libvirt.Domains;

/// <summary>Derives what the core needs to know about a domain: memory, CPUs and writable disks.</summary>
internal sealed class DomainSummary(NodeName node, DomainClient client, LibvirtFiles files)
{
    private const int KibPerMib = 1024;

    /// <summary>The guest with its encoded bundle. The caller fills in its id and its disks' storages.</summary>
    /// <remarks>A replica is another node's bundle, which must hold the firmware state.</remarks>
    public async Task<ResourceDefinition> DescribeAsync(
        Guid uuid, DomainBundle bundle, bool isReplica = false, DomainRun? run = null)
    {
        var domain = bundle.Effective();
        var obstacles = DomainObstacles.Of(domain, files.IsShared).ToList();
        var nvram = domain.Elements("os").Elements("nvram").Where(store => store.Get("type") is "block" or "network");
        List<DiskDefinition> disks = [];
        List<string> pending = [];
        foreach (var disk in domain.Devices("disk").Where(DomainElements.IsWritable).Concat(nvram))
        {
            if (await client.PathOfAsync(disk).ConfigureAwait(false) is { } path)
            {
                disks.Add(DiskOf(disk, path));
                if (disk.Get("target", "dev") is { } target && run?.Disks.Contains(target) == false)
                    pending.Add(path);
            }
            else if (disk.Get("type") == "volume")
            {
                throw new IOException($"<disk> names the unknown volume {disk.SourceKey()}. Start its pool");
            }
        }

        var name = domain.DomainName();
        var isVisible = isReplica
            ? bundle.State.Count > 0
            : File.Exists(files.Local(files.Definition(name))) || File.Exists(files.Local(files.Status(name)));
        if (!isVisible && new FirmwareState(files, domain).Paths.Values.FirstOrDefault() is { } hidden)
            obstacles.Add($"AkkaHa cannot read {hidden} (<nvram> or <tpm>). Run it as root on libvirt's host.");

        // libvirt always prints memory in KiB.
        var memoryMib = (Number(domain.Element("memory")?.Value) + KibPerMib - 1) / KibPerMib;
        var cpus = Number(domain.Get("vcpu", "current") ?? domain.Element("vcpu")?.Value);
        return new ResourceDefinition(ResourceId.Vm(1), uuid, name, (int)memoryMib, (int)cpus, [.. disks])
        {
            Driver = new DriverDefinition(DomainBundle.Driver)
            {
                Version = DomainBundle.Version,
                Content = bundle.Encode(),
                Source = node,
                PendingDisks = string.Join('\n', pending),
                Claims = DomainClaims.Of(domain, HostDevices.DefaultHugePageKib()),
                BoundBecause = obstacles.Count == 0 ? null : string.Join(' ', obstacles),
            },
        };
    }

    private static long Number(string? text) =>
        long.TryParse(text, CultureInfo.InvariantCulture, out var number) ? number : 1;

    private static DiskDefinition DiskOf(XElement disk, string path) => new("", path)
    {
        Format = disk.Format(),
        Bus = Enum.TryParse<DiskBus>(disk.Get("target", "bus"), ignoreCase: true, out var bus) ? bus : DiskBus.Scsi,
        Options = disk.Element("transient") is null ? "" : "snapshot=on",
    };
}
