using System.Xml;
using System.Xml.Linq;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Linux.Network;

namespace AkkaHa.Devices.Drivers.Libvirt.Domains;

internal static class DomainElements
{
    /// <summary>Parses XML and keeps its white space.</summary>
    /// <exception cref="IOException">It is malformed.</exception>
    public static XElement Parse(string xml)
    {
        try
        {
            return XElement.Parse(xml, LoadOptions.PreserveWhitespace);
        }
        catch (XmlException e)
        {
            throw new IOException($"libvirt's XML cannot be read: {e.Message}", e);
        }
    }

    public static string? Get(this XElement? element, string attribute) => element?.Attribute(attribute)?.Value;

    public static string? Get(this XElement? parent, string child, string attribute) =>
        parent?.Element(child).Get(attribute);

    public static string DomainName(this XElement domain) => domain.Element("name")?.Value ?? "";

    public static IEnumerable<XElement> Devices(this XElement domain) => domain.Elements("devices").Elements();

    public static IEnumerable<XElement> Devices(this XElement domain, string kind) =>
        domain.Elements("devices").Elements(kind);

    public static string Text(this XElement element) => element.ToString(SaveOptions.DisableFormatting);

    public static bool IsWritable(this XElement disk) =>
        disk.Element("readonly") is null && disk.Get("device") != "cdrom";

    public static DiskFormat Format(this XElement disk) =>
        Enum.TryParse<DiskFormat>(disk.Get("driver", "type"), ignoreCase: true, out var format) ? format : default;

    /// <summary>The path or URL of a <c>disk</c> or <c>backingStore</c>; null for a volume or an empty drive.</summary>
    public static string? SourcePath(this XElement disk)
    {
        var source = disk.Element("source");
        var (name, host) = (source.Get("name"), source.Get("host", "name"));
        var server = host is null ? null : HostText.Bracketed(host);
        var port = source.Get("host", "port") is { } number ? $":{number}" : "";
        return source.Get("protocol") switch
        {
            null => source.Get("file") ?? source.Get("dev"),
            "rbd" => $"rbd:{name}",
            var protocol => server is null ? null : $"{protocol}://{server}{port}/{name}",
        };
    }

    /// <summary>Identifies the source of a <c>disk</c> of any type.</summary>
    public static string SourceKey(this XElement disk) =>
        disk.SourcePath() ?? $"{disk.Get("source", "pool")}/{disk.Get("source", "volume")}";
}
