using System.Collections.Immutable;
using System.Globalization;
using System.Net;
using AkkaHa.Cli.Import;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Devices.Host.Hypervisors;
using AkkaHa.Devices.Linux.Network;
using AkkaHa.Node.Hocon;

namespace AkkaHa.Cli.Setup;

/// <summary>The operator's description of a new cluster.</summary>
internal sealed record SetupAnswers
{
    /// <summary>The port of Akka.Remote.</summary>
    public const int Port = 4400;

    /// <summary>The port of the web page and the API.</summary>
    public const int ApiPort = 4480;

    public required ImmutableSortedDictionary<NodeName, string> Nodes { get; init; }

    /// <summary>A node that only votes; null if all nodes run guests.</summary>
    public NodeName? Arbiter { get; init; }

    public required DriverType Driver { get; init; }

    /// <summary>Storages that all nodes share, each with its directory or Ceph pool.</summary>
    public ImmutableSortedDictionary<string, string> Storages { get; init; } = ImmutableSortedDictionary<string, string>.Empty;

    /// <summary>The storages that the platform defines, each with its settings as HOCON.</summary>
    public ImmutableSortedDictionary<string, string> PlatformStorages { get; init; } =
        ImmutableSortedDictionary<string, string>.Empty;

    /// <summary>Each node's address on the second link; empty without one.</summary>
    public ImmutableSortedDictionary<NodeName, string> SecondAddresses { get; init; } =
        ImmutableSortedDictionary<NodeName, string>.Empty;

    public string? HeartbeatDisk { get; init; }

    /// <summary>The platform's local storages whose disks it can replicate.</summary>
    public IReadOnlyList<string> ReplicatedStorages { get; init; } = [];

    /// <inheritdoc cref="IClusterPlatform.QuorumDevice" />
    public string? QuorumDevice { get; init; }

    public ShutdownPolicy ShutdownPolicy { get; init; } = ShutdownPolicy.Migrate;

    public SetupWatchdog Watchdog { get; init; } = SetupWatchdog.None;

    public ImmutableSortedDictionary<NodeName, string> Bmcs { get; init; } = ImmutableSortedDictionary<NodeName, string>.Empty;

    public ImmutableList<string> AlertMail { get; init; } = [];

    public string? AlertWebHook { get; init; }

    public string ThirdVoteAdvice =>
        "Two hosts need a third vote, or neither can tell the other's failure from a broken link. An arbiter gives it: "
        + "AkkaHa on any third Linux machine, such as a NAS. It runs no guests."
        + (LacksQuorumDevice ? $" {QuorumDeviceAdvice}" : "");

    private bool LacksQuorumDevice => Driver.Setup is IClusterPlatform && QuorumDevice is null;

    private static string QuorumDeviceAdvice =>
        "Proxmox needs a third vote of its own, a QDevice, which can be the same machine. Without it, no guest can "
        + "start while a host is down. Run: pvecm qdevice setup ADDRESS";

    public static NodeName NameOfQuorumDevice(string host) =>
        new(!IPAddress.TryParse(host, out _) && host.Split('.')[0] is var name && NodeName.IsValid(name) ? name : "qdevice");

    /// <summary>The commands for the other nodes. The last host to join checks the cluster, and offers a drill.</summary>
    public IEnumerable<string> JoinSteps(NodeName founder) =>
        from node in Nodes.Keys
        where node != founder
        orderby node != Arbiter
        // An arbiter's machine has other work, so it may have another name and not know those of the hosts.
        select node == Arbiter
            ? $"on {node} ({HostText.Bare(Nodes[node])}):  akkaha setup --join {HostText.Bare(Nodes[founder])} --name {node} --start"
            : $"on {node}:  akkaha setup --join {founder} --start";

    /// <summary>Parses <c>pve1=10.0.0.1,pve2=10.0.0.2</c>. Spaces and semicolons also separate entries.</summary>
    public static ImmutableSortedDictionary<NodeName, string> Addresses(IEnumerable<string> typed, string option) =>
        Pairs(typed, option, "pve1=10.0.0.1")
            .ToImmutableSortedDictionary(pair => new NodeName(pair.Key), pair => pair.Value);

    /// <summary>Parses <c>nfs=/mnt/vm</c>, <c>ceph=rbd:POOL</c> or <c>san=lvm:GROUP</c>.</summary>
    public static ImmutableSortedDictionary<string, string> StorageLocations(IEnumerable<string> typed, string option)
    {
        static bool IsInvalid(string location) =>
            !Path.IsPathFullyQualified(location)
            && (SetupStorages.CephSettings(location) ?? SetupSan.Settings(location)) is null;
        var locations = Pairs(typed, option, "nfs=/mnt/vm")
            .ToImmutableSortedDictionary(pair => pair.Key, pair => pair.Value, StringComparer.Ordinal);
        return locations.FirstOrDefault(entry => IsInvalid(entry.Value)) is { Key: { } wrong }
            ? throw new FormatException(
                $"{option}: '{locations[wrong]}' is not an absolute path; expected for example {wrong}=/mnt/vm.")
            : locations;
    }

    /// <summary>Parses mail addresses and a URL. Only a space ends a URL, which may contain commas.</summary>
    public SetupAnswers WithAlerts(IEnumerable<string> typed)
    {
        var isUrl = typed.SelectMany(text => text.Split(null)).Select(word => word.Trim(',', ';'))
            .ToLookup(word => word.Contains('/', StringComparison.Ordinal));
        var hooks = isUrl[true].ToList();
        static bool IsHttp(string url) =>
            Uri.TryCreate(url, UriKind.Absolute, out var uri) && uri.Scheme is "http" or "https";
        if (hooks.Count > 1 || !hooks.TrueForAll(IsHttp))
            throw new FormatException("--alerts: expected mail addresses and at most one https:// or http:// URL.");
        return this with
        {
            AlertMail = [.. isUrl[false]
                .SelectMany(word => word.Split([',', ';'], StringSplitOptions.RemoveEmptyEntries))],
            AlertWebHook = hooks.FirstOrDefault(),
        };
    }

    /// <summary>Adds what the platform's configuration says. The operator's answers take precedence.</summary>
    public SetupAnswers CompletedBy(IClusterPlatform platform)
    {
        var links = platform.Links(ImportFile.Lines);
        var hasSecondLink = Nodes.IsEmpty
            && links.Values.All(each => IPAddress.TryParse(each.ElementAtOrDefault(1), out _));
        return this with
        {
            Nodes = links.ToImmutableSortedDictionary(n => n.Key, n => HostText.Bracketed(n.Value[0])).SetItems(Nodes),
            SecondAddresses = links.Where(_ => hasSecondLink).ToImmutableSortedDictionary(n => n.Key, n => n.Value[1]),
            PlatformStorages = platform.Storages(Conversions.Quoted).RemoveRange(Storages.Keys),
            ReplicatedStorages = platform.ReplicatedStorages(),
            QuorumDevice = platform.QuorumDevice(ImportFile.Lines),
            ShutdownPolicy = platform.ShutdownPolicy,
        };
    }

    /// <summary>A warning for each requirement of automatic failover that this cluster does not meet.</summary>
    public IEnumerable<string> Warnings(NodeName founder)
    {
        if (Nodes.Count < 3)
        {
            var name = QuorumDevice is null ? "NAME" : NameOfQuorumDevice(QuorumDevice).Value;
            var machine = QuorumDevice is null ? "its machine" : $"the QDevice's machine ({QuorumDevice})";
            yield return string.Create(
                CultureInfo.InvariantCulture,
                $"Failover needs three votes, and this cluster has {Nodes.Count}. "
                + $"Add nodes, or an arbiter, which only votes. Once all hosts have joined, run on {machine}: "
                + $"akkaha setup --join {HostText.Bare(Nodes[founder])} --name {name} --arbiter {name} --start");
        }
        if (LacksQuorumDevice && Nodes.Keys.Count(node => node != Arbiter) == 2)
            yield return QuorumDeviceAdvice;
        var without = Nodes.Keys.Where(node => node != Arbiter && !Bmcs.ContainsKey(node)).ToList();
        if (!Watchdog.Proves && without.Count > 0)
        {
            yield return $"{string.Join(", ", without)} {(without.Count == 1 ? "has" : "have")} no fence device. "
                + "Without one or a hardware watchdog, an operator must confirm that a lost node is off before its "
                + "guests fail over.";
        }
        if (Storages.IsEmpty && PlatformStorages.IsEmpty && ReplicatedStorages.Count == 0)
        {
            yield return "No shared storage is configured. "
                + "Guests can fail over only if their disks are on shared storage.";
        }
    }

    private static Dictionary<string, string> Pairs(IEnumerable<string> typed, string option, string example)
    {
        var pairs = new Dictionary<string, string>(StringComparer.OrdinalIgnoreCase);
        var entries = typed.SelectMany(t =>
            t.Split([',', ';', ' ', '\t'], StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries));
        foreach (var text in entries)
        {
            if (text.Split('=', 2) is not [{ Length: > 0 } name, { Length: > 0 } value])
            {
                throw new FormatException(
                    $"{option}: invalid value '{text}'; expected NAME=VALUE, for example {example}.");
            }
            if (!pairs.TryAdd(name, value))
                throw new FormatException($"{option}: {name} is named twice.");
        }

        return pairs;
    }
}
