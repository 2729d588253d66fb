using System.Collections.Immutable;
using System.Text;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Fencing.Agents;
using AkkaHa.Devices.Inventory.Pacemaker;
using AkkaHa.Node.Hocon;
using AkkaHa.Node.Reload;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cli.Commands.Pacemaker;

/// <summary>Translates Pacemaker's fence devices and topology into settings. The same agents do the work.</summary>
internal sealed class FenceImport
{
    // The value of a parameter that cibsecret keeps outside the CIB.
    private const string Hidden = "lrm://";

    // These are for Pacemaker's fencer, for its reboots, or for its races between two nodes.
    private static readonly string[] _unused = ["action", "method", "delay", "provides", "priority"];

    private readonly Dictionary<CibNode, List<List<CibResource>>> _levels;
    private readonly Func<string, NodeName> _nameOf;

    /// <param name="cib">The configuration.</param>
    /// <param name="nameOf">AkkaHa's name for a node.</param>
    /// <param name="equipped">The nodes that keep the devices which AkkaHa has for them.</param>
    public FenceImport(Cib cib, Func<string, NodeName> nameOf, IReadOnlySet<NodeName> equipped)
    {
        _nameOf = nameOf;
        var offered = cib.Nodes.Where(node => !equipped.Contains(nameOf(node.Name)))
            .ToDictionary(node => node, new CibFencing(cib).LevelsOf);
        _levels = offered
            .Select(node => (node.Key, Levels: node.Value.FindAll(level => level.TrueForAll(d => Flaw(d) is null))))
            .Where(node => node.Levels.Count > 0).ToDictionary();
        Losses =
        [
            .. from device in offered.Values.SelectMany(levels => levels).SelectMany(level => level).Distinct()
               where !Devices.Contains(device)
               select $"the fence device {device.Id}: {Flaw(device) ?? "another device of its level is not taken"}",
        ];
    }

    public List<string> Losses { get; }

    public IEnumerable<NodeName> Nodes => _levels.Keys.Select(node => _nameOf(node.Name));

    public IEnumerable<CibResource> Devices =>
        _levels.Values.SelectMany(each => each).SelectMany(each => each).Distinct();

    /// <summary>The change of the shared files.</summary>
    /// <param name="present">The shared file as it is.</param>
    /// <param name="secrets">The directory of the nodes' secrets.</param>
    /// <param name="read">Reads a file of this host.</param>
    public ChangeConfig Change(ConfigText present, string secrets, Func<string, string> read)
    {
        var files = ImmutableList.CreateBuilder<ConfigFile>();
        var text = new StringBuilder(present.Text.TrimEnd()).Append('\n');
        foreach (var device in Devices)
        {
            var (plain, hidden) = (new Dictionary<string, string>(), new Dictionary<string, string>());
            foreach (var (key, value) in Parameters(device))
            {
                if (value != Hidden && !AgentSettings.IsSecret(key))
                {
                    plain[key] = value;
                    continue;
                }

                var file = $"{NameOf(device)}-{PlacementImport.Name(key)}";
                var secret = value == Hidden ? read($"/var/lib/pacemaker/lrm/secrets/{device.Id}/{key}") : value;
                files.Add(new(ConfigFiles.SecretPrefix + file, [.. Encoding.UTF8.GetBytes(secret)]));
                hidden[key] = Path.Combine(secrets, file);
            }

            text.Append("akkaha.fencing.devices.").Append(NameOf(device)).Append(" {\n  type = agent, agent = ")
                .Append(Conversions.Quoted(device.Type)).Append('\n').Append(Section("parameters", plain))
                .Append(Section("secret-files", hidden)).Append(Section("plugs", Plugs(device))).Append("}\n");
        }

        foreach (var (node, levels) in _levels)
        {
            text.Append("akkaha.fencing.nodes.").Append(_nameOf(node.Name)).Append(" = [")
                .AppendJoin(", ", levels.Select(level => $"[{string.Join(", ", level.Select(NameOf))}]")).Append("]\n");
        }

        return new() { Text = text.ToString(), Secrets = files.ToImmutable(), BasedOn = present.Revision };
    }

    private static string NameOf(CibResource device) => PlacementImport.Name(device.Id);

    private static Dictionary<string, string> Parameters(CibResource device) => device.Parameters.All
        .Where(each => each.Value.Length > 0 && !_unused.Contains(each.Key)
            && !each.Key.StartsWith("pcmk_", StringComparison.Ordinal))
        .ToDictionary();

    private static string? Flaw(CibResource device) =>
        CibFencing.IsSbd(device) ? "AkkaHa uses the watchdog without it"
        : !device.Type.StartsWith("fence_", StringComparison.Ordinal) ? $"{device.Type} is no ClusterLabs fence agent"
        : PowerlessAgents.Contains(device.Type, Parameters(device)) ? $"{device.Type} does not prove that a host is off"
        : null;

    private static string Section(string name, Dictionary<string, string> values) => values.Count == 0
        ? ""
        : $"  {name} {{ {string.Join(", ", values.Select(Entry))} }}\n";

    private static string Entry(KeyValuePair<string, string> each) =>
        $"{Conversions.Quoted(each.Key)} = {Conversions.Quoted(each.Value)}";

    // Pacemaker passes the node's name, or what its map says, unless the device has a plug of its own.
    private Dictionary<string, string> Plugs(CibResource device)
    {
        var agent = new AgentSettings(device.Id, device.Type, Parameters(device));
        var needsNone = (agent.IsOfBmc && !agent.Flag("port_as_ip"))
            || (agent.Parameter("plug") ?? agent.Parameter("port")) is not null
            || device.Parameters["pcmk_host_argument"] == "none";
        return _levels.Where(node => !needsNone && node.Value.Exists(level => level.Contains(device)))
            .ToDictionary(node => _nameOf(node.Key.Name).Value, node => CibFencing.PlugOf(device, node.Key.Name)!);
    }
}
