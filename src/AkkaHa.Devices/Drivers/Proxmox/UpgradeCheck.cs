using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Problems;
using AkkaHa.Devices.Host.Hypervisors;
using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Drivers.Proxmox;

/// <summary>Tries <see cref="ProxmoxInterfaces"/> whenever its modules change, before a failover needs them.</summary>
internal sealed class UpgradeCheck(NodeName node, ProxmoxCluster cluster, ProxmoxHook hook)
{
    private const int MostNamed = 3;

    private static readonly TimeSpan QueryTimeout = TimeSpan.FromSeconds(30);

    // A failure may have had a passing cause, such as an upgrade that was half done.
    private static readonly TimeSpan RetryAfter = TimeSpan.FromMinutes(2);

    private static readonly Dictionary<string, Version> _newestTested = new()
    {
        ["pve-manager"] = new(9, 3, 1),
        ["pve-ha-manager"] = new(5, 2, 8),
        ["qemu-server"] = new(9, 2, 26),
        ["pve-container"] = new(6, 1, 30),
    };

    /// <summary>The modules must be the same at two polls in a row, so that an upgrade can finish.</summary>
    public TimeSpan Interval { get; init; } = TimeSpan.FromSeconds(15);

    public IReadOnlyList<Problem> Problems { get; private set; } = [];

    private string Packages => cluster.Host.Root + "/var/lib/dpkg/status";

    public async Task RunAsync(CancellationToken stop)
    {
        string? seen = null, checkedStamp = null;
        long? failedAt = null;
        while (File.Exists(Packages))
        {
            await Task.Delay(Interval, cluster.Time, stop).ConfigureAwait(false);
            var before = seen;
            seen = Stamp();
            var isRetryDue = failedAt is { } at && cluster.Time.GetElapsedTime(at) >= RetryAfter;
            if (seen is null || seen != before || (seen == checkedStamp && !isRetryDue))
                continue;
            if (await cluster.TryRecentAsync().ConfigureAwait(false) is not { IsQuorate: true } view)
                continue;
            var failures = await new ProxmoxInterfaces(cluster.Host, cluster.Tools).FailuresAsync(view)
                .ConfigureAwait(false);
            if (await hook.FailureAsync(stop).ConfigureAwait(false) is { } unguarded)
                failures.Add(unguarded);
            var untested = await UntestedAsync().ConfigureAwait(false);
            var isValid = Stamp() == seen && await cluster.TryReadAsync().ConfigureAwait(false) is { IsQuorate: true };
            if (!isValid)
                continue;
            checkedStamp = seen;
            failedAt = failures.Count > 0 ? cluster.Time.GetTimestamp() : null;
            Problems = [.. Describe(failures, untested, view.HasGoneIn)];
        }
    }

    private IEnumerable<Problem> Describe(List<string> failures, List<string> untested, bool isManager)
    {
        if (failures.Count > 0)
        {
            var text = $"Proxmox on {node} does not work as AkkaHa expects: "
                + $"{string.Join("; ", failures.Take(MostNamed))}. Upgrade AkkaHa"
                + (isManager ? ", or return to Proxmox's HA: akkaha proxmox switch-back" : " before the switch");
            yield return new(ProblemKinds.PlatformChanged, node.Value, text)
            {
                Node = node,
                Remedy = isManager ? new("akkaha proxmox switch-back", "return to Proxmox's own HA") : null,
            };
        }
        else if (untested.Count > 0)
        {
            var text = $"{node} has {string.Join(", ", untested)}, newer than any that AkkaHa was tested with. "
                + "Its own check of them has passed";
            yield return new(ProblemKinds.PlatformUntested, node.Value, text) { Node = node };
        }
    }

    // Null if dpkg removes a directory meanwhile.
    private string? Stamp()
    {
        try
        {
            var files = Directory.GetFileSystemEntries(cluster.Host.Modules, "*", SearchOption.AllDirectories);
            return PathCheck.Stamp([Packages, cluster.Host.Modules, .. files]);
        }
        catch (IOException)
        {
            return null;
        }
    }

    private async Task<List<string>> UntestedAsync()
    {
        string[] query = ["--show", .. _newestTested.Keys];
        var answer = await cluster.Tools.AskAsync(cluster.Host.Root + "/usr/bin/dpkg-query", query, QueryTimeout)
            .ConfigureAwait(false);
        return [.. answer.Output.Split('\n').Select(line => line.Split('\t')).Where(IsNewer).Select(Title)];

        static string Title(string[] words) => string.Join(' ', words);

        static bool IsNewer(string[] words) => words is [var package, var text]
            && _newestTested.TryGetValue(package, out var tested)
            && Version.TryParse(text.Split('~', '-', '+')[0], out var version) && version > tested;
    }
}
