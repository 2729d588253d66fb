using System.Xml.Linq;
using AkkaHa.Devices.Drivers.Libvirt.Domains;
using AkkaHa.Devices.Host.Hypervisors;
using AkkaHa.Devices.Host.Standby;

namespace AkkaHa.Devices.Drivers.Libvirt.Checks;

/// <summary>Lists the files and devices behind a domain's disks.</summary>
internal static class DomainImages
{
    public static async Task<(List<NeededPath> Paths, List<string> MissingVolumes)> OfAsync(
        XElement domain, HostAnswers host, ImageAccess? access = null)
    {
        (List<NeededPath> paths, List<string> missing) = ([], []);
        foreach (var disk in domain.Devices("disk").Where(disk => !HostDevices.IsOptional(disk)))
        {
            var user = $"<disk> {disk.Get("target", "dev")}";
            var remedy = NeededPath.Copy
                + (disk.Get("device") is "cdrom" or "floppy" ? "; or eject it, or set startupPolicy='optional'" : "");
            foreach (var image in Layers(disk))
            {
                var path = await host.PathOfAsync(image).ConfigureAwait(false);
                if (path is null && image.Get("source", "volume") is not null)
                    missing.Add($"{user} needs the volume {image.SourceKey()} (virsh pool-define, pool-start)");

                // A shared volume is activated only for a start. Its storage's probe covers it.
                if (disk.IsWritable() && path?.StartsWith("/dev/", StringComparison.Ordinal) == true)
                    continue;

                // libvirt reads the rest of the chain from the last image that the XML names.
                var hasChain = image.Element("backingStore") is null
                    && (image.Get("driver", "type") ?? image.Get("format", "type")) == "qcow2";
                paths.Add(new(user, path, hasChain ? PathNeed.Chain : PathNeed.Exists, remedy)
                {
                    Access = access is null ? null : access with
                    {
                        Writes = disk.IsWritable() && disk.Element("transient") is null
                            && !image.AncestorsAndSelf("backingStore").Any(),
                        ChangesOwner = access.ChangesOwner && QemuIdentity.Relabels(image.Element("source")),
                    },
                });
                paths.AddRange(Accessories(image.Element("source")).Select(file => new NeededPath(user, file)));
            }
        }

        return (paths, missing);
    }

    /// <summary>A disk, and the images below it that its XML names.</summary>
    public static IEnumerable<XElement> Layers(XElement disk) => disk.DescendantsAndSelf()
        .Where(image => image.Name.LocalName is "disk" or "backingStore" or "dataStore" && image.HasElements);

    private static string?[] Accessories(XElement? source) =>
    [
        source.Get("dir"), source.Get("config", "file"), source.Get("knownHosts", "path"),
        source.Get("identity", "keyfile"),
    ];
}
