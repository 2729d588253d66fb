using System.Collections.Immutable;
using AkkaHa.Devices.Fencing;
using AkkaHa.Devices.Fencing.Agents;
using AkkaHa.Devices.Processes;
using AkkaHa.Node.Settings;

namespace AkkaHa.Node.Fencing;

/// <summary>A ClusterLabs fence agent.</summary>
internal sealed class AgentDeviceType() : FenceDeviceType("agent")
{
    // Every secret parameter of Debian's fence agents has one of these in its name. A parameter that ends in _script or
    // _file only says where to get the secret.
    private static readonly string[] _secretWords = ["passw", "community", "secret", "token", "apikey", "api_key"];

    private static readonly ImmutableSortedDictionary<string, string> Nothing =
        ImmutableSortedDictionary<string, string>.Empty;

    public override FenceDeviceSettings Read(DeviceEntry entry) =>
        new FenceDeviceSettings.Agent(Settings(entry, entry.Section));

    public override IFenceDevice? Create(
        FenceDeviceSettings device, NodeSettings node, IToolRunner tools, TimeProvider time) =>
        device is FenceDeviceSettings.Agent own ? new AgentDevice(own.Settings, tools, time) : null;

    private static AgentSettings Settings(DeviceEntry entry, Section section)
    {
        var agent = new AgentSettings(
            entry.Name, section.Text("agent"), section.Has("parameters") ? section.TextsByKey("parameters") : Nothing);
        var secret = agent.Parameters.Keys.FirstOrDefault(k => !k.EndsWith("_script", StringComparison.Ordinal)
            && !k.EndsWith("_file", StringComparison.Ordinal)
            && _secretWords.Any(w => k.Contains(w, StringComparison.OrdinalIgnoreCase)));
        if (secret is not null)
            throw section.Wrong(
                $"parameters.{secret}",
                $"is a secret; store it in a file with mode 0600 and set secret-files.{secret} to its path");
        return agent with
        {
            SecretFiles = section.Has("secret-files") ? section.TextsByKey("secret-files") : Nothing,
            Plugs = entry.ByNode("plugs"),
            ProvesOff = section.Has("proves-off") ? section.Flag("proves-off") : null,
            Timing = entry.Timing(agent.Timing),
        };
    }
}
