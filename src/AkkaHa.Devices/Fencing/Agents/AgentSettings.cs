using AkkaHa.Core.Model;

namespace AkkaHa.Devices.Fencing.Agents;

/// <summary>
/// A device driven by a ClusterLabs fence agent, such as <c>fence_ipmilan</c> or <c>fence_apc_snmp</c>.
/// </summary>
/// <param name="Name">The name of the device in the configuration.</param>
/// <param name="Agent">The agent's program.</param>
/// <param name="Parameters">Its parameters, named as in its metadata, without secrets.</param>
public sealed record AgentSettings(string Name, string Agent, IReadOnlyDictionary<string, string> Parameters)
{
    // According to their source code, these read the power from the host's BMC, over IPMI, Redfish or RIBCL.
    private static readonly HashSet<string> _bmcAgents =
    [
        "fence_ipmilan", "fence_ipmilanplus", "fence_idrac", "fence_imm", "fence_ilo", "fence_ilo2", "fence_ilo3",
        "fence_ilo4", "fence_ilo5", "fence_redfish",
    ];

    /// <summary>Whether the agent talks to the BMC of a single host. Such an agent has no outlets.</summary>
    public bool IsOfBmc => _bmcAgents.Contains(Path.GetFileNameWithoutExtension(Agent));

    /// <summary>Parameters whose values are stored in files of mode 0600: parameter name → path.</summary>
    public IReadOnlyDictionary<string, string> SecretFiles { get; init; } = new Dictionary<string, string>();

    /// <summary>The plug (outlet, slot, server id) of each node, where the agent needs one.</summary>
    public IReadOnlyDictionary<NodeName, string> Plugs { get; init; } = new Dictionary<NodeName, string>();

    /// <summary>
    /// Whether a reading of "off" is a proof. If unset, it is, unless the agent is known not to read power itself.
    /// </summary>
    public bool? ProvesOff { get; init; }

    /// <summary>The timeouts. An agent reads the state back itself before it exits.</summary>
    public FenceTiming Timing { get; init; } =
        new() { Deadline = TimeSpan.FromSeconds(40), CallTimeout = TimeSpan.FromSeconds(25) };
}
