using System.Globalization;
using System.Text.RegularExpressions;
using System.Xml.Linq;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Inventory;

namespace AkkaHa.Devices.Drivers.Libvirt.Domains;

/// <summary>AkkaHa's element in the <c>metadata</c> of a managed domain.</summary>
/// <param name="Id">The resource.</param>
/// <param name="Node">The node that wrote it. A manual migration carries it to another node.</param>
/// <param name="Revision">The committed revision that the local definition started from.</param>
internal sealed partial record DomainMarker(string Id, string Node, long Revision)
{
    public const string Uri = "urn:akkaha:guest:1";
    public const string Prefix = "akkaha";

    private static readonly XName _name = XName.Get("guest", Uri);

    public static DomainMarker? Of(XElement domain) => domain.Element("metadata")?.Element(_name) is { } marker
        ? new DomainMarker(
            marker.Get("id") ?? "",
            marker.Get("node") ?? "",
            long.TryParse(marker.Get("revision"), CultureInfo.InvariantCulture, out var revision) ? revision : -1)
        : null;

    /// <summary>Removes the element from libvirt's output, and leaves the rest unchanged byte for byte.</summary>
    public static string Strip(string xml) => EmptyMetadata().Replace(Element().Replace(xml, ""), "");

    /// <summary>The XML of one run, with the token of its start or migration.</summary>
    public static string WithToken(XElement domain, string token)
    {
        ElementIn(domain).SetAttributeValue("token", token);
        return domain.Text();
    }

    /// <summary>The token in libvirt's status file of a running domain.</summary>
    public static Token? TokenIn(string status) =>
        TokenAttribute().Match(status) is { Success: true } found ? GuestToken.Parse(found.Groups[1].Value) : null;

    /// <summary>The element as <c>virsh metadata --set</c> takes it.</summary>
    public XElement ToXml() =>
        new("guest", new XAttribute("id", Id), new XAttribute("node", Node), new XAttribute("revision", Revision));

    /// <summary>Adds the element to a domain that has none, and returns the domain.</summary>
    public XElement AddTo(XElement domain)
    {
        ElementIn(domain).Add(ToXml().Attributes());
        return domain;
    }

    private static XElement ElementIn(XElement domain)
    {
        if (domain.Element("metadata") is not { } metadata)
            domain.Add(metadata = new XElement("metadata"));
        if (metadata.Element(_name) is not { } marker)
            metadata.Add(marker = new XElement(_name, new XAttribute(XNamespace.Xmlns + Prefix, Uri)));
        return marker;
    }

    [GeneratedRegex(@" *<akkaha:guest [^>]*/>\n?")]
    private static partial Regex Element();

    [GeneratedRegex(@"^  <metadata(/>|>\s*</metadata>)\n", RegexOptions.Multiline)]
    private static partial Regex EmptyMetadata();

    [GeneratedRegex("<akkaha:guest [^>]*token=\"([^\"]*)\"")]
    private static partial Regex TokenAttribute();
}
