namespace AkkaHa.Devices.Fencing.Agents;

/// <summary>
/// Fence agents whose "off" is not a power reading: the node and its guests may still run. The list is based on the
/// agents' source code. An unlisted agent's metadata may still mark it as a fabric agent.
/// </summary>
internal static class PowerlessAgents
{
    // Unless this parameter is false, the agent reports a plug that it cannot find as off.
    private const string MissingAsOff = "missing_as_off";

    private static readonly string[] _falseValues = ["", "0", "no", "off", "false"];

    private static readonly HashSet<string> _names = new(StringComparer.Ordinal)
    {
        // These close a switch port or take a reservation: the node only loses its network or storage.
        "fence_aws_vpc_net", "fence_brocade", "fence_cisco_mds", "fence_ifmib", "fence_mcdata", "fence_mpath",
        "fence_sanbox2", "fence_scsi", "fence_vixel",
        // These delegate to another service, and report the state that it has recorded.
        "fence_compute", "fence_evacuate", "fence_legacy", "fence_node", "fence_nss_wrapper", "fence_pcmk", "fence_sbd",
        // These infer the state from silence, or from an earlier message of the node.
        "fence_crosslink", "fence_heuristics_ping", "fence_kdump", "fence_watchdog",
        // These reboot the node, and cannot read its power.
        "fence_ovh", "fence_rcd_serial",
        // Manual confirmation, and a test dummy.
        "fence_ack_manual", "fence_manual", "fence_dummy",
    };

    /// <summary>Whether the agent, called with these parameters, does not read power.</summary>
    public static bool Contains(string agent, IReadOnlyDictionary<string, string> parameters) =>
        _names.Contains(Path.GetFileNameWithoutExtension(agent).ToLowerInvariant())
        || parameters.Any(parameter => AgentMetadata.NameOf(parameter.Key) == MissingAsOff
            && !_falseValues.Contains(parameter.Value.Trim(), StringComparer.OrdinalIgnoreCase));
}
