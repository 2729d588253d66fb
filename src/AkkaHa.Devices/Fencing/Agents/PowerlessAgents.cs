namespace AkkaHa.Devices.Fencing.Agents;

/// <summary>
/// The fence agents whose "off" is no word about power: the node may run on, and its guests with it. By the agents' own sources; where one is not listed,
/// its metadata may still say that it cuts a node from a fabric.
/// </summary>
internal static class PowerlessAgents
{
    // Set to anything but a no, the agent takes a plug that it does not find for one that is off.
    private const string MissingAsOff = "missing_as_off";

    private static readonly string[] _nos = ["", "0", "no", "off", "false"];

    private static readonly HashSet<string> _names = new(StringComparer.Ordinal)
    {
        // They close a port of a switch, or take a reservation: the node loses its network or its storage.
        "fence_aws_vpc_net", "fence_brocade", "fence_cisco_mds", "fence_ifmib", "fence_mcdata", "fence_mpath", "fence_sanbox2", "fence_scsi", "fence_vixel",
        // They ask others to do something, and read what those remember.
        "fence_compute", "fence_evacuate", "fence_legacy", "fence_node", "fence_nss_wrapper", "fence_pcmk", "fence_sbd",
        // They conclude it from a silence, or from a message that the node once sent.
        "fence_crosslink", "fence_heuristics_ping", "fence_kdump", "fence_watchdog",
        // They start the node over, and cannot read its power.
        "fence_ovh", "fence_rcd_serial",
        // A person's word, and a pretence.
        "fence_ack_manual", "fence_manual", "fence_dummy",
    };

    /// <summary>Whether the agent, called with these parameters, does not read power.</summary>
    public static bool Contains(string agent, IReadOnlyDictionary<string, string> parameters) =>
        _names.Contains(Path.GetFileNameWithoutExtension(agent).ToLowerInvariant())
        || parameters.Any(parameter => AgentMetadata.NameOf(parameter.Key) == MissingAsOff && !_nos.Contains(parameter.Value.Trim(), StringComparer.OrdinalIgnoreCase));
}
