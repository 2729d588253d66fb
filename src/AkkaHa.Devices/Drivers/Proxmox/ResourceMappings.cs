using AkkaHa.Devices.Inventory.Proxmox;

namespace AkkaHa.Devices.Drivers.Proxmox;

internal enum MappingKind
{
    Pci,
    Usb,
    Directory,
}

/// <summary>A cluster-wide name for a device or a directory that differs from node to node.</summary>
internal sealed record Mapping(MappingKind Kind, string Name)
{
    /// <summary>As a claim's name, which the state log keeps.</summary>
    public string Devices => $"devices of the {this}";

    public override string ToString() =>
        $"{Kind switch { MappingKind.Pci => "PCI", MappingKind.Usb => "USB", _ => "directory" }} mapping {Name}";
}

/// <summary>Reads the resource mappings in <c>/etc/pve/mapping</c>.</summary>
internal static class ResourceMappings
{
    public static ILookup<Mapping, ProxmoxValue> None { get; } =
        Array.Empty<ProxmoxValue>().ToLookup(_ => default(Mapping)!);

    /// <summary>Each mapping's entries for one node. A guest takes any one of them.</summary>
    public static ILookup<Mapping, ProxmoxValue> Read(ProxmoxHost host, string node) => (
        from kind in Enum.GetValues<MappingKind>()
        from entry in Entries(ProxmoxHost.Lines($"{host.Etc}/mapping/{$"{kind}".ToLowerInvariant()}.cfg"))
        where entry.Map.Option("node") == node
        select (Mapping: new Mapping(kind, entry.Name), entry.Map)).ToLookup(each => each.Mapping, each => each.Map);

    // Unlike the other files, a section has no type, and repeats its property 'map'.
    private static IEnumerable<(string Name, ProxmoxValue Map)> Entries(string[] lines)
    {
        var name = "";
        foreach (var line in lines.Where(line => line.Trim() is [not '#', ..]))
        {
            if (!char.IsWhiteSpace(line[0]))
                name = line.Trim();
            else if (line.Trim().Split([' ', '\t'], 2) is ["map", var map])
                yield return (name, ProxmoxValue.Parse(map));
        }
    }
}
