using System.Collections.Immutable;
using System.Globalization;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Drivers.Proxmox;
using AkkaHa.Node.Settings;

namespace AkkaHa.Cli.Import;

/// <summary>Reads a NIC of a Proxmox guest.</summary>
internal static class ProxmoxNic
{
    // Linux names a NIC after its PCI slot (ens18). In another slot, the guest's network settings would not apply.
    private const int FirstSlot = 18;
    private const int LastWithSlot = 5;
    private const int MinMtu = 576;

    private static readonly string[] _models =
    [
        "virtio", "e1000", "e1000-82540em", "e1000-82544gc", "e1000-82545em", "e1000e", "i82551", "i82557b", "i82559er",
        "ne2k_isa", "ne2k_pci", "pcnet", "rtl8139", "vmxnet3",
    ];

    /// <summary>Parses <c>virtio=BC:24:11:00:00:01,bridge=vmbr0</c>. The model's value is the MAC address.</summary>
    public static NicDefinition Read(ResourceId id, string key, string text, int bootPosition, ImmutableList<string>.Builder notes)
    {
        var value = ProxmoxValue.Parse(text);
        var number = int.Parse(key.AsSpan("net".Length), CultureInfo.InvariantCulture);
        var model = value.Option("model") ?? _models.FirstOrDefault(m => value.Options.ContainsKey(m) || value.Main == m)
            ?? throw new FormatException(
                $"{id}: NIC {key} ('{text}') has no model; expected one of {string.Join(", ", _models)}.");
        var bridge = value.Option("bridge") ?? NicDefinition.UserNetwork;
        if (value.Option("tag") is { } tag)
        {
            notes.Add($"{key}: VLAN {tag} requires the bridge {bridge}v{tag} on every node.");
            bridge += $"v{tag}";
        }

        if (value.Has("firewall"))
            notes.Add($"{key}: its firewall is not imported.");
        foreach (var name in new[] { "rate", "trunks", "queues" }.Where(name => value.Option(name) is not null))
            notes.Add($"{key}: {name}={value.Option(name)} is not imported; configure it on the bridge {bridge}.");
        return new NicDefinition(bridge, value.Option(model) ?? value.Option("macaddr") ?? GuestReader.MacOf(id, number))
        {
            Model = model == "virtio" ? "virtio-net-pci" : model,
            IsUnplugged = value.Has("link_down"),
            Options = string.Join(',', Options(value, model, number, bootPosition)),
        };
    }

    private static IEnumerable<string> Options(ProxmoxValue value, string model, int number, int bootPosition)
    {
        if (model != "ne2k_isa" && number <= LastWithSlot)
            yield return string.Create(CultureInfo.InvariantCulture, $"bus=pci.0,addr=0x{FirstSlot + number:x}");
        if (bootPosition >= 0 && model != "ne2k_isa")
            yield return ProxmoxGuest.BootIndex(bootPosition);
        if (model == "virtio"
            && int.TryParse(value.Option("mtu"), NumberStyles.None, CultureInfo.InvariantCulture, out var mtu)
            && mtu >= MinMtu)
            yield return string.Create(CultureInfo.InvariantCulture, $"host_mtu={mtu}");
    }
}
