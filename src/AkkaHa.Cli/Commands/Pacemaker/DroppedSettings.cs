using AkkaHa.Devices.Inventory.Pacemaker;

namespace AkkaHa.Cli.Commands.Pacemaker;

/// <summary>Lists each setting of a guest that is neither taken over nor known to be without effect then.</summary>
internal static class DroppedSettings
{
    private static readonly string[] _keptMeta =
    [
        CibResource.Mark, "collocated", "description", "is-managed", "maintenance", "ordered", "priority",
        "resource-stickiness", "target-role",
    ];

    // The others only tell the agent how to find the domain, and how to do what AkkaHa does in its own way.
    private static readonly string[] _keptParameters =
        ["config", "hypervisor", "migration_transport", "migration_user", "migrateport", "remoteuri"];

    private static readonly string[] _prefixesOfUtilization = ["autoset_utilization_", "unset_utilization_"];

    /// <summary>One line for each setting, with the guests that have it.</summary>
    public static IEnumerable<string> Of(IEnumerable<CibResource> guests) =>
        from guest in guests
        from setting in Of(guest)
        group guest.Id by setting into same
        select $"{same.Key.Name} of {string.Join(", ", same)}{(same.Key.Effect is { } effect ? $": {effect}" : "")}";

    private static IEnumerable<(string Name, string? Effect)> Of(CibResource guest) =>
    [
        .. from name in guest.Meta.All.Keys.Except(_keptMeta)
           where name != "allow-migrate" || guest.Meta.Flag(name) != true
           select ($"the meta attribute '{name}'", EffectOf(name)),
        .. from name in guest.Parameters.All.Keys.Except(_keptParameters)
           where !_prefixesOfUtilization.Any(prefix => name.StartsWith(prefix, StringComparison.Ordinal))
           select ($"the parameter '{name}'", EffectOf(name)),
        .. from operation in (string[])["monitor", "start", "stop"]
           let reaction = guest.Operation(operation)["on-fail"]
           where reaction is not (null or "restart")
           select ($"on-fail={reaction} for the {operation}", EffectOf("on-fail")),
    ];

    private static string? EffectOf(string name) => name switch
    {
        "allow-migrate" => "a drain migrates it live, if libvirt can",
        "force_stop" or "shutdown_mode" or "snapshot" => "a stop shuts it down",
        "migration-threshold" or "failure-timeout" or "on-fail" =>
            "a guest that fails is restarted; see 'akkaha set --max-restart'",
        "monitor_scripts" => "use 'akkaha set --health'",
        "start_resources" => "let libvirt start its networks and pools at boot (virsh net-autostart, pool-autostart)",
        _ => null,
    };
}
