using System.Xml.Linq;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Inventory.Libvirt;
using AkkaHa.Devices.Storage.Fingerprints;

namespace AkkaHa.Devices.Drivers.Libvirt.Domains;

/// <summary>One pass that lists the images of domains, with their pools resolved as on this host.</summary>
internal sealed class DomainSources(DomainClient client, LibvirtFiles files)
{
    private readonly Dictionary<string, Task<VirshAnswer>> _pools = [];

    /// <inheritdoc cref="ListSources" />
    public async Task<IReadOnlyList<DiskSource>?> OfAsync(ResourceDefinition guest)
    {
        if (guest.Driver is not { IsFollowed: true, Name: DomainBundle.Driver } driver)
            return null;
        List<DiskSource> sources = [];
        var root = files.Local("");
        foreach (var disk in DomainBundle.Decode(driver).Effective().Devices("disk"))
        {
            foreach (var image in disk.Descendants("backingStore").Prepend(disk))
            {
                var isVolume = image.Get("source", "volume") is not null;
                if (!isVolume && image.SourcePath() is null)
                    continue;
                var role = image != disk ? DiskRole.Backing : disk.IsWritable() ? DiskRole.Written : DiskRole.ReadOnly;
                var format = image.Get("driver", "type") ?? image.Get("format", "type") ?? "raw";
                // A chain in the XML overrides the headers.
                var hasHeader = format != "raw" && image.Element("backingStore") is null;
                var path = isVolume ? await VolumePathAsync(image).ConfigureAwait(false) : image.SourcePath();
                var name = isVolume ? $"volume {image.SourceKey()}" : path!;
                sources.Add(new DiskSource(name, path, role, hasHeader) { Root = root });
            }
        }

        return sources;
    }

    // One question serves all volumes of a pool that is a directory.
    private async Task<string?> VolumePathAsync(XElement image)
    {
        var name = image.Get("source", "pool") ?? "";
        if (!_pools.TryGetValue(name, out var asked))
            _pools[name] = asked = client.TryAsync(["pool-dumpxml", "--pool", name]);
        if (await asked.ConfigureAwait(false) is not { Problem: null } answer)
            return null;
        var pool = DomainElements.Parse(answer.Output);
        return pool.Get("type") is "dir" or "fs" or "netfs" or "logical"
            && pool.Element("target")?.Element("path")?.Value is { } directory
                ? $"{directory.TrimEnd('/')}/{image.Get("source", "volume")}"
                : await client.PathOfAsync(image).ConfigureAwait(false);
    }
}
