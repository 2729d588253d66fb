using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Fencing;
using AkkaHa.Node.Hocon;

namespace AkkaHa.Node.Settings;

/// <summary>Reads <c>akkaha.fencing</c>.</summary>
internal static class FenceSettingsReader
{
    public static IFenceSettings Device(DeviceEntry entry, IReadOnlyList<FenceDeviceType> types)
    {
        var name = entry.Section.Choice("type", [.. types.Select(type => type.Name)]);
        var device = types.First(type => type.Name == name).Read(entry);
        // Devices of different types may share a template, so each accepts the keys of all types.
        entry.Section.Allow(types.SelectMany(type => type.Keys).Concat(DeviceEntry.TimingKeys));
        return device;
    }

    /// <summary>The addresses of each node's devices, for those that have one.</summary>
    public static ImmutableList<FenceAddress> Addresses(
        IReadOnlyDictionary<NodeName, ImmutableList<ImmutableList<string>>> levels,
        IReadOnlyDictionary<string, IFenceSettings> devices) =>
        [.. from node in levels
            from device in node.Value.SelectMany(level => level).Distinct()
            let target = devices[device].AddressOf(node.Key)
            where target is not null
            select target];

    public static ImmutableSortedDictionary<NodeName, ImmutableList<ImmutableList<string>>> Levels(
        Section fencing, ImmutableSortedDictionary<NodeName, PeerSettings> nodes,
        ImmutableSortedDictionary<string, IFenceSettings> devices)
    {
        var levels = ImmutableSortedDictionary.CreateBuilder<NodeName, ImmutableList<ImmutableList<string>>>();
        foreach (var (key, value) in fencing.Values("nodes"))
        {
            if (!NodeName.IsValid(key) || !nodes.ContainsKey(new NodeName(key)))
                throw fencing.Wrong($"nodes.{key}", "names a node that is not in akkaha.nodes");
            levels[new NodeName(key)] = LevelsOf(fencing, key, value, devices);
        }

        return FenceAddress.Clash(Addresses(levels, devices)) is { } clash
            ? throw fencing.Wrong("nodes", $"is invalid: {clash}")
            : levels.ToImmutable();
    }

    /// <summary>The nodes that are powered on again after a fence.</summary>
    public static ImmutableSortedSet<NodeName> SwitchedOnAgain(Section root)
    {
        var all = root.Child("fencing").Flag("after-fence");
        return [.. root.Children("nodes")
            .Where(n => n.Value.Has("after-fence") ? n.Value.Flag("after-fence") : all)
            .Select(n => new NodeName(n.Key))];
    }

    private static ImmutableList<ImmutableList<string>> LevelsOf(
        Section fencing, string node, HoconValue value, ImmutableSortedDictionary<string, IFenceSettings> devices)
    {
        try
        {
            ImmutableList<ImmutableList<string>> levels =
                [.. value.GetArray().Select(level =>
                    level.GetArray().Select(d => d.GetString() ?? "").ToImmutableList())];
            var unknown = levels.SelectMany(l => l).FirstOrDefault(d => !devices.ContainsKey(d));
            if (unknown is not null)
                throw fencing.Wrong(
                    $"nodes.{node}", $"names the device '{unknown}', which is not in akkaha.fencing.devices");
            return levels.Any(l => l.IsEmpty) ? throw fencing.Wrong($"nodes.{node}", "has a level without a device") : levels;
        }
        catch (Exception e) when (e is not SettingsException)
        {
            throw fencing.Wrong(
                $"nodes.{node}",
                $"is invalid; expected levels of device names such as [[bmc1], [pdu-a, pdu-b]]. {e.Message}");
        }
    }
}
