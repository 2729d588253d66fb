using System.Xml;
using System.Xml.Linq;

namespace AkkaHa.Devices.Inventory.Pacemaker;

/// <summary>The file from which the VirtualDomain agent creates a transient domain at each start.</summary>
internal sealed class DomainFile(XElement root)
{
    private readonly XElement _root = root;

    public string Name => _root.Element("name")!.Value;

    public Guid? Uuid => Guid.TryParse(_root.Element("uuid")?.Value, out var uuid) ? uuid : null;

    /// <summary>
    /// A script that prints each file and a NUL. For one that cannot be read, it prints only the NUL.
    /// </summary>
    public static string Script(IEnumerable<string> paths) =>
        $"for file in {string.Join(' ', paths.Select(Quoted))}; "
        + "do cat -- \"$file\" 2>/dev/null; printf '\\0'; done";

    /// <summary>Null if the text defines no domain.</summary>
    public static DomainFile? Parse(string xml)
    {
        try
        {
            return XDocument.Parse(xml).Root is { } root && root.Element("name") is not null ? new(root) : null;
        }
        catch (XmlException)
        {
            return null;
        }
    }

    public bool IsSameAs(DomainFile other) => XNode.DeepEquals(_root, other._root);

    /// <summary>Whether it certainly has no disk at this path. Only libvirt knows the paths of volumes.</summary>
    public bool Lacks(string path) => Path.IsPathRooted(path) && !_root.Elements("devices").Elements("disk")
        .Elements("source").Attributes().Any(each => each.Value == path || each.Name == "volume");

    private static string Quoted(string word) => $"'{word.Replace("'", @"'\''", StringComparison.Ordinal)}'";
}
