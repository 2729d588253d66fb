using System.Collections.Immutable;
using AkkaHa.Core.Decisions.Following;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Host.Hypervisors;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Drivers.Proxmox.Ha;

/// <summary>The CRM's access to Proxmox's HA files and to <c>ha-manager</c>.</summary>
internal sealed class ProxmoxHaManager(ProxmoxCluster cluster) : IPlatformHa
{
    private const int FirstVersionWithRules = 9;

    // Each node announces its version in pmxcfs's status, for which there is no file and no command.
    private const string VersionScript = """
        use PVE::Cluster;
        PVE::Cluster::cfs_update();
        my $all = PVE::Cluster::get_node_kv('version-info');
        $all->{$_} =~ /"version"\s*:\s*"(\d+)\./ and print "$_ $1\n" for keys %$all;
        """;

    // Proxmox shows a status as dead after 30 s.
    private static readonly TimeSpan Refresh = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan FeaturesMaxAge = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan ToolTimeout = TimeSpan.FromSeconds(25);

    private readonly HaFolder _folder = new(cluster.Host);
    private readonly DeviceThread _threads = new("pve-ha", abandonedLimit: 16);
    private (HaFeatures Value, long At)? _features;
    private (HaTexts Texts, HaFeatures Features, HaConfig Config)? _parsed;
    private (HaConfig Parsed, ProxmoxView View, HaConfig Config)? _last;
    private (HaStatus Status, long RefreshedAt)? _published;

    /// <summary>Adds what the files do not say: the nodes, and where each guest is.</summary>
    public static HaConfig Complete(HaConfig parsed, ProxmoxView view)
    {
        bool Exists(ResourceId id) => view.Guests.GetValueOrDefault(id) is { IsTemplate: false, Lock: not "destroyed" };
        return parsed with
        {
            Nodes = Names(view.Members),
            Online = Names(view.Online.Keys.Append(view.Self)),
            Exists = Exists,
            Configured = parsed.Guests.Keys.Where(id => Exists(id) && NodeName.IsValid(view.Guests[id].Node))
                .ToDictionary(id => id, id => Configured(view.Guests[id], view)),
        };
    }

    public async Task<HaConfig?> ReadAsync()
    {
        // Files that were read just before the node regained its quorum may be outdated.
        var hadQuorum = (await cluster.RecentAsync().ConfigureAwait(false)).IsQuorate;
        if (await CallAsync(_folder.ReadAsManager).ConfigureAwait(false) is not { } texts)
        {
            _published = null;
            return null;
        }

        if (_features is not { } known || cluster.Time.GetElapsedTime(known.At) >= FeaturesMaxAge)
            _features = known = (await CallAsync(_folder.Features).ConfigureAwait(false), cluster.Time.GetTimestamp());
        var isNew = (_parsed?.Texts, _parsed?.Features) != (texts, known.Value);
        // A guest that has just been listed or removed may be newer than the shared view.
        var view = await (isNew ? cluster.ReadAsync() : cluster.RecentAsync()).ConfigureAwait(false);
        if (!hadQuorum || !view.IsQuorate)
            throw new IOException(ProxmoxReadiness.NoQuorum);
        if (isNew || _last?.View.Members.SequenceEqual(view.Members) != true)
            _parsed = (texts, known.Value, HaParser.Parse(texts, known.Value, view.Members));
        var parsed = _parsed!.Value.Config;
        if (_last is not { } last || !ReferenceEquals(last.Parsed, parsed) || !ReferenceEquals(last.View, view))
            _last = last = (parsed, view, Complete(parsed, view));
        return last.Config;
    }

    public async Task PublishAsync(HaStatus status)
    {
        var last = _published is { } known
            && cluster.Time.GetElapsedTime(known.RefreshedAt) < Refresh ? _published : null;
        if (status.IsSameAs(last?.Status))
            return;
        var agents = status.Nodes.Where(node => node.Agent is not null).Except(last?.Status.Nodes ?? []).ToList();
        _published = null;
        await CallAsync(() =>
        {
            _folder.Publish(status, agents, cluster.Time.GetUtcNow());
            return true;
        }).ConfigureAwait(false);
        _published = (status, last?.RefreshedAt ?? cluster.Time.GetTimestamp());
    }

    public Task<bool> TakeAsync(QueueStep step) => CallAsync(() =>
    {
        foreach (var move in step.Taken.OfType<HaRequest.Move>())
            new MigrationOptions(cluster.Host, cluster.Time).Keep(move);
        return _folder.TryChange(texts => HaEditor.After(texts, step));
    });

    public async Task WriteAsync(HaConfig present, HaConfig wanted)
    {
        var commands = new HaManagerCalls(present, wanted).All
            .Select(arguments => new ToolCommand(cluster.Host.Tool("ha-manager"), [.. arguments], ToolTimeout))
            .ToList();
        if (wanted.ShutdownPolicy is { } policy && policy != present.ShutdownPolicy)
        {
            string[] arguments = ["set", "/cluster/options", "--ha", $"shutdown_policy={policy.Word()}"];
            commands.Add(new(cluster.Host.Root + "/usr/bin/pvesh", [.. arguments], ToolTimeout));
        }

        foreach (var (index, command) in commands.Index())
        {
            if (await cluster.RunAsync(command, CancellationToken.None).ConfigureAwait(false) is not { } error)
                continue;
            var call = string.Join(' ', command.Arguments.Prepend(Path.GetFileName(command.Program)));
            var result = index == 0 ? "Nothing was changed" : "The change was made in part (see: ha-manager config)";
            throw new IOException($"{result}, because '{call}' failed: {error}");
        }
    }

    public async Task<bool> ConvertGroupsAsync()
    {
        var view = await cluster.ReadAsync().ConfigureAwait(false);
        var ask = new ToolCommand(cluster.Host.Root + "/usr/bin/perl", ["-e", VersionScript], ToolTimeout);
        var versions = (await cluster.Tools.RunAsync(ask).ConfigureAwait(false)).Output.Split('\n');
        var upgraded = versions.Select(line => line.Split(' '))
            .Where(words =>
                words is [_, var major] && int.TryParse(major, out var number) && number >= FirstVersionWithRules)
            .Select(words => words[0]);
        return !view.Members.Except(upgraded).Any()
            && await CallAsync(() => _folder.TryChange(HaEditor.WithoutGroups)).ConfigureAwait(false);
    }

    // Listing a replicated guest accepts the loss of its last writes, as it does under Proxmox's own manager.
    private static ConfiguredGuest Configured(ProxmoxConfig config, ProxmoxView view)
    {
        var node = new NodeName(config.Node);
        var isUnsettled = config.IsBeingCreated || config.Lock == "migrate";
        return new(node, Describe) { UnsettledBy = isUnsettled ? config.Lock : null };

        ResourceDefinition Describe()
        {
            var summary = new GuestSummary(config, view);
            return summary.Describe(node, acceptsDataLoss: summary.Datasets.Count > 0);
        }
    }

    private static ImmutableSortedSet<NodeName> Names(IEnumerable<string> names) =>
        [.. names.Where(NodeName.IsValid).Select(name => new NodeName(name))];

    private async Task<T> CallAsync<T>(Func<T> call)
    {
        try
        {
            return await _threads.RunAsync(call, CallTimeout, cluster.Time).ConfigureAwait(false);
        }
        catch (Exception e) when (e is TimeoutException or UnauthorizedAccessException)
        {
            throw new IOException($"{cluster.Host.Etc} is blocked or read-only", e);
        }
    }
}
