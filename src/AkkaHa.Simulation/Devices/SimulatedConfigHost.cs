using System.Text;
using AkkaHa.Node.Hocon;
using AkkaHa.Node.Reload;
using AkkaHa.Node.Settings;
using AkkaHa.Simulation.World;

namespace AkkaHa.Simulation.Devices;

/// <summary>The configuration files of a simulated machine, which outlive its daemons.</summary>
internal sealed class SimulatedConfigHost(Machine machine) : IConfigHost
{
    public const string SharedFile = "/etc/akkaha/cluster.conf";
    public const string SecretFile = "/etc/akkaha/secrets/bmc";
    private const string NodeFile = "/etc/akkaha/node.conf";

    private readonly SortedDictionary<string, byte[]> _files = new(StringComparer.Ordinal)
    {
        [NodeFile] = Encoding.UTF8.GetBytes(machine.World.Configuration.NodeText(machine.Name, "include \"cluster.conf\"")),
        [SharedFile] = Encoding.UTF8.GetBytes(machine.World.Configuration.SharedText),
    };

    private readonly HashSet<int> _rejected = [];

    public bool AuthenticatesPeers => true;

    public bool IsRetired { get; set; }

    /// <summary>The values of <c>starts-per-node</c> that only this machine rejects.</summary>
    public HashSet<int> Unacceptable { get; } = [];

    public NodeSettings Load() =>
        SettingsReader.Read(HoconConfigurationFactory.FromFile(NodeFile, Text), NodeFile) with { File = NodeFile };

    public string? Text(string path) => Read(path) is { } bytes ? Encoding.UTF8.GetString(bytes) : null;

    public Task<T> RunAsync<T>(Func<T> work)
    {
        try
        {
            return Task.FromResult(work());
        }
        catch (SettingsException e)
        {
            return Task.FromException<T>(e);
        }
    }

    public byte[]? Read(string path) => _files.GetValueOrDefault(path);

    public void Write(string path, byte[] content) => _files[path] = content;

    public void Delete(string path) => _files.Remove(path);

    public IEnumerable<string> List(string directory) =>
        [.. _files.Keys.Where(p => Path.GetDirectoryName(p) == directory)];

    public IEnumerable<string> Check(
        NodeSettings running, NodeSettings next, IReadOnlyDictionary<string, byte[]> secrets)
    {
        var value = next.Placement.StartsPerNode;
        // A change that was committed while this machine was offline is not checked again.
        if (!Unacceptable.Contains(value)
            || machine.World.Machines.Values.Any(m => m.Config.Load().Placement.StartsPerNode == value))
            return [];
        _rejected.Add(value);
        return ["this machine cannot use it"];
    }

    public void Activate(NodeSettings settings)
    {
        if (machine.World.Machines.Values.Any(m => m.Config._rejected.Contains(settings.Placement.StartsPerNode)))
            machine.World.Oracles.Violated("S4", $"{machine.Name} runs a configuration that a node has rejected.");
        machine.Daemon!.Reload(settings);
    }

    public void Retire()
    {
        IsRetired = true;
        machine.Daemon!.EndIncarnation();
    }
}
