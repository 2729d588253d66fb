namespace AkkaHa.Devices.Drivers.Qemu;

/// <summary>
/// Checks whether a guest's NIC may join a bridge on this host. If <c>qemu-bridge-helper</c> has a rules file, it
/// applies. Only an unprivileged daemon, which uses that helper, needs the file.
/// </summary>
internal sealed class BridgeAccess(string rulesFile = BridgeAccess.RulesFile, string interfaces = "/sys/class/net")
{
    /// <summary>Where the helper of a packaged QEMU reads its rules.</summary>
    public const string RulesFile = "/etc/qemu/bridge.conf";

    private const int MaxIncludes = 16;

    /// <summary>Why no NIC can join the bridge, with the remedy; null if one can.</summary>
    public string? Problem(string bridge)
    {
        if (!Directory.Exists(Path.Combine(interfaces, bridge)))
            return $"this host has no bridge {bridge}; create it on every node.";
        if (!File.Exists(rulesFile) && TapDevice.IsAvailable)
            return null;
        var rules = Rules(rulesFile, 0).ToList();
        if (rules.Contains(("deny", "all")) || rules.Contains(("deny", bridge)))
            return $"{rulesFile} on this host denies the bridge {bridge}: remove that line.";
        return rules.Contains(("allow", "all")) || rules.Contains(("allow", bridge))
            ? null
            : $"{rulesFile} on this host does not allow the bridge {bridge}: "
                + $"run 'mkdir -p {Path.GetDirectoryName(rulesFile)} && echo allow {bridge} >> {rulesFile}' there.";
    }

    private static IEnumerable<(string Verb, string Bridge)> Rules(string file, int depth)
    {
        if (depth > MaxIncludes || !File.Exists(file))
            yield break;
        foreach (var line in File.ReadLines(file))
        {
            if (line.TrimStart().StartsWith('#'))
                continue;
            var words = line.Split(
                (char[]?)null, 2, StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
            if (words is not [var verb, var value])
                continue;
            if (verb != "include")
            {
                yield return (verb, value);
                continue;
            }

            foreach (var rule in Rules(value, depth + 1))
                yield return rule;
        }
    }
}
