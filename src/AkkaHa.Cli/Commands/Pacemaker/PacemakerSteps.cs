using AkkaHa.Core.Model;
using AkkaHa.Devices.Inventory.Pacemaker;
using AkkaHa.Devices.Linux.Network;
using AkkaHa.Devices.Processes;
using AkkaHa.Node.Settings;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cli.Commands.Pacemaker;

/// <summary>Reaches Pacemaker on this host, and AkkaHa's other hosts over SSH.</summary>
internal sealed class PacemakerSteps(
    NodeSettings settings, IToolRunner tools, Func<IOperatorRequest, Task<object>> send, Action<string> print,
    CancellationToken stop) : ClusterSteps(tools, send, print, stop)
{
    private List<string> _hosts = [];

    public NodeSettings Settings => settings;

    public override IReadOnlyList<string> Hosts => _hosts;

    /// <summary>AkkaHa's name for one of Pacemaker's nodes, which may be fully qualified.</summary>
    public NodeName NameOf(string node) => settings.Nodes.Values.FirstOrDefault(peer => !peer.IsArbiter
            && (peer.Host == node || peer.Name.Value.Equals(node.Split('.')[0], StringComparison.OrdinalIgnoreCase)))
        ?.Name ?? throw Refusal(
            $"Pacemaker's node {node} is none of AkkaHa's. Run there: akkaha setup --join {settings.Node}");

    /// <summary>The CIB; without its status if Pacemaker has been stopped.</summary>
    public async Task<Cib> ReadCib()
    {
        var cib = Cib.Parse(await Here($"{Cib.Query} 2>/dev/null || cat {Cib.File}").ConfigureAwait(false));
        _hosts = [.. cib.Nodes.Select(node => NameOf(node.Name).Value)];
        return cib;
    }

    /// <summary>For each guest's path, the first host on which it defines a domain.</summary>
    public async Task<Dictionary<string, GuestFile>> ReadFiles(Cib cib)
    {
        var paths = cib.Guests.Select(guest => guest.ConfigFile).Distinct().ToList();
        var script = DomainFile.Script(paths);
        var files = new Dictionary<string, GuestFile>();
        foreach (var host in _hosts)
        {
            foreach (var (path, text) in paths.Zip((await On(host, script).ConfigureAwait(false)).Split('\0')))
            {
                if (DomainFile.Parse(text) is { } file)
                    files.TryAdd(path, new(new(host), file.Name, file.Uuid));
            }
        }

        return files;
    }

    public Task<string> Here(string script, string input = "") =>
        Run(new ToolCommand("sh", ["-c", script], Timeout) { Input = input }, $"'{script}'");

    public override Task<string> On(string node, string script)
    {
        var login = $"root@{HostText.Bare(settings.Nodes[new(node)].Host)}";
        var command = node == settings.Node.Value
            ? new ToolCommand("sh", ["-c", script], Timeout)
            : new ToolCommand("ssh", ["-o", "BatchMode=yes", "-o", "ConnectTimeout=10", "--", login, script], Timeout);
        return Run(command, $"On {node}, '{script}'");
    }
}
