using AkkaHa.Devices.Drivers.Proxmox;

namespace AkkaHa.Cli.Import;

/// <summary>The known keys of ha-manager's files. Skipping an unknown key could reverse a rule's meaning.</summary>
internal static class ProxmoxHaSchema
{
    private static readonly string[] ResourceKeys =
        ["state", "group", "comment", "failback", "max_restart", "max_relocate", "auto-rebalance"];

    /// <summary>A message for each unknown entry of a file.</summary>
    public static IEnumerable<string> Unknown(string file, IEnumerable<ProxmoxSection> sections) =>
        from section in sections
        let keys = KeysOf(file, section.Type)
        from unknown in keys is null
            ? [$"type '{section.Type}'"]
            : section.Properties.Where(each => !keys.Contains(each.Key) || !IsKnownValue(each.Key, each.Value))
                .Select(each => $"setting '{each.Key} {each.Value}'")
        select $"ha/{file}: {section.Name} has the unknown {unknown}.";

    private static string[]? KeysOf(string file, string type) => (file, type) switch
    {
        ("resources.cfg", "vm" or "ct") => ResourceKeys,
        ("groups.cfg", "group") => ["nodes", "comment", "nofailback", "restricted"],
        ("rules.cfg", "node-affinity") => ["resources", "comment", "disable", "affinity", "nodes", "strict"],
        ("rules.cfg", "resource-affinity") => ["resources", "comment", "disable", "affinity"],
        _ => null,
    };

    private static bool IsKnownValue(string key, string value) => key switch
    {
        "affinity" => value is "positive" or "negative",
        "state" => value is "started" or "enabled" or "stopped" or "disabled" or "ignored",
        _ => true,
    };
}
