using System.Collections.Immutable;
using System.Globalization;
using AkkaHa.Core.Model;

namespace AkkaHa.Devices.Fencing.Agents;

/// <summary>
/// A device driven by a ClusterLabs fence agent, such as <c>fence_ipmilan</c> or <c>fence_apc_snmp</c>.
/// </summary>
/// <param name="Name">The name of the device in the configuration.</param>
/// <param name="Agent">The agent's program.</param>
/// <param name="Parameters">Its parameters, named as in its metadata, without secrets.</param>
internal sealed record AgentSettings(string Name, string Agent, IReadOnlyDictionary<string, string> Parameters)
    : IFenceSettings
{
    // According to their source code, these read the power from the host's BMC, over IPMI, Redfish or RIBCL.
    private static readonly HashSet<string> _bmcAgents =
    [
        "fence_ipmilan", "fence_ipmilanplus", "fence_idrac", "fence_imm", "fence_ilo", "fence_ilo2", "fence_ilo3",
        "fence_ilo4", "fence_ilo5", "fence_redfish",
    ];

    // Every secret parameter of Debian's fence agents has one of these in its name. A parameter that ends in _script or
    // _file only says where to get the secret.
    private static readonly string[] _secretWords = ["passw", "community", "secret", "token", "apikey", "api_key"];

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

    internal static FenceDeviceType DeviceType { get; } =
        new("agent", Read, "agent", "parameters", "secret-files", "plugs", "proves-off");

    bool IFenceSettings.MayOnlyCutStorage => ProvesOff == true;

    bool IFenceSettings.IsReservation => IsReservation;

    internal bool IsFenceScsi => Path.GetFileNameWithoutExtension(Agent) == "fence_scsi";

    private bool IsReservation => IsFenceScsi || Path.GetFileNameWithoutExtension(Agent) == "fence_mpath";

    internal static bool IsSecret(string parameter) => !parameter.EndsWith("_script", StringComparison.Ordinal)
        && !parameter.EndsWith("_file", StringComparison.Ordinal)
        && _secretWords.Any(word => parameter.Contains(word, StringComparison.OrdinalIgnoreCase));

    /// <summary>A parameter by its name in the metadata; null if it is unset or blank.</summary>
    internal string? Parameter(string name) =>
        FirstOf([.. Parameters.Keys.Where(key => AgentMetadata.NameOf(key) == name)])?.Trim();

    /// <summary>Whether a boolean parameter is set, by the rule of the agents' library.</summary>
    internal bool Flag(string name) => Parameter(name)?.ToLowerInvariant() is "1" or "yes" or "on" or "true";

    IFenceDevice IFenceSettings.Create(FenceHost host) =>
        IsReservation ? new ReservationDevice(this, host) : new AgentDevice(this, host.Tools, host.Time);

    // With port_as_ip, the fence agents use the plug as the address. Without it, a BMC agent ignores the plug.
    FenceAddress IFenceSettings.AddressOf(NodeName node)
    {
        var plug = Plugs.TryGetValue(node, out var own) ? own : FirstOf("plug", "port") ?? "";
        int? port = int.TryParse(FirstOf("ipport", "udpport"), CultureInfo.InvariantCulture, out var n) ? n : null;
        if (plug.Length > 0 && Flag("port_as_ip"))
            return FenceAddress.At(node, Name, plug, port);
        var host = FirstOf("ip", "ipaddr", "hostname") ?? $"({Agent} {string.Join(' ', Parameters)})";
        return FenceAddress.At(node, Name, host, port, IsOfBmc ? "" : plug);
    }

    private string? FirstOf(params string[] keys) =>
        keys.Select(key => Parameters.GetValueOrDefault(key)).FirstOrDefault(text => !string.IsNullOrWhiteSpace(text));

    private static AgentSettings Read(DeviceEntry entry)
    {
        var section = entry.Section;
        ImmutableSortedDictionary<string, string> Map(string key) =>
            section.Has(key) ? section.TextsByKey(key) : ImmutableSortedDictionary<string, string>.Empty;
        var agent = new AgentSettings(entry.Name, section.Text("agent"), Map("parameters"));
        var secret = agent.Parameters.Keys.FirstOrDefault(IsSecret);
        if (secret is not null)
            throw section.Wrong(
                $"parameters.{secret}",
                $"is a secret; store it in a file with mode 0600 and set secret-files.{secret} to its path");
        return agent with
        {
            SecretFiles = Map("secret-files"),
            Plugs = entry.ByNode("plugs"),
            ProvesOff = section.Has("proves-off") ? section.Flag("proves-off") : null,
            Timing = entry.Timing(agent.Timing),
        };
    }
}
