namespace AkkaHa.Devices.Inventory.Pacemaker;

/// <summary>
/// How Pacemaker would fence each node. Pacemaker 3.0.2 has renamed the options from stonith to fencing.
/// </summary>
internal sealed class CibFencing(Cib cib)
{
    public bool IsEnabled => (cib.Options.Flag("fencing-enabled") ?? cib.Options.Flag("stonith-enabled")) != false;

    public bool HasSbd => cib.Options.Flag("have-watchdog") == true;

    /// <summary>How long it waits for SBD's watchdog: zero if it does not rely on it, negative for automatic.</summary>
    public TimeSpan WatchdogWait => cib.Options.Duration("fencing-watchdog-timeout")
        ?? cib.Options.Duration("stonith-watchdog-timeout") ?? TimeSpan.Zero;

    /// <summary>Whether a failover can rest on SBD's watchdog, with or without a disk.</summary>
    public bool TrustsWatchdog => IsEnabled && HasSbd && (WatchdogWait != TimeSpan.Zero || Devices.Any(IsSbd));

    public IEnumerable<CibResource> Devices => cib.Resources.Where(resource => resource.IsFenceDevice);

    public static bool IsSbd(CibResource device) => device.Type is "fence_sbd" or "external/sbd" or "fence_watchdog";

    /// <summary>The name by which a device knows a node; null if it is not for that node.</summary>
    /// <remarks>Without a list, Pacemaker asks the device. It is then assumed to know all nodes.</remarks>
    public static string? PlugOf(CibResource device, string node)
    {
        var parameters = device.Parameters;
        var listed = Words(parameters["pcmk_host_list"] ?? parameters["hostlist"] ?? parameters["hostname"], ',');
        var map = Words(parameters["pcmk_host_map"]).Select(entry => entry.Split([':', '='], 2)).ToList();
        var mapped = map.Find(entry => entry[0].Equals(node, StringComparison.OrdinalIgnoreCase))
            ?.ElementAtOrDefault(1);
        var isForAll = parameters["pcmk_host_check"] == "none" || listed.Length + map.Count == 0;
        return mapped ?? (isForAll || listed.Contains(node, StringComparer.OrdinalIgnoreCase) ? node : null);
    }

    /// <summary>The alternatives for a node, in order. Each needs all of its devices.</summary>
    public List<List<CibResource>> LevelsOf(CibNode node)
    {
        var usable = Devices.Where(device => !device.IsDisabled && PlugOf(device, node.Name) is not null).ToList();
        var topology = cib.Section("fencing-topology").Elements().Select(CibValues.OfAttributes)
            .Where(level => Targets(level, node)).OrderBy(level => level.Score("index")).ToList();
        return topology.Count == 0 ? usable.ConvertAll(device => new List<CibResource> { device }) :
        [
            .. from level in topology
               let ids = Words(level["devices"], ',')
               where ids.All(id => usable.Exists(device => device.Id == id))
               select ids.Select(id => usable.First(device => device.Id == id)).ToList(),
        ];
    }

    private static bool Targets(CibValues level, CibNode node) =>
        level["target-pattern"] is { } pattern ? CibConstraint.Matches(pattern, node.Name)
        : level["target-attribute"] is { } attribute ? node.Attributes[attribute] == level["target-value"]
        : node.Name.Equals(level["target"], StringComparison.OrdinalIgnoreCase);

    private static string[] Words(string? text, char separator = ';') =>
        text?.Split([' ', '\t', ';', separator], StringSplitOptions.RemoveEmptyEntries) ?? [];
}
