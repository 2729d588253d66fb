using System.Collections.Immutable;
using System.Globalization;
using AkkaHa.Core.Model;

namespace AkkaHa.Cli.Setup;

/// <summary>What a new cluster is, as somebody typed it.</summary>
internal sealed record SetupAnswers
{
    /// <summary>Remoting's port.</summary>
    public const int Port = 4400;

    /// <summary>The page's port.</summary>
    public const int PagePort = 4480;

    /// <summary>Each node with its address.</summary>
    public required ImmutableSortedDictionary<NodeName, string> Nodes { get; init; }

    /// <summary>A node that only votes; null where all run guests.</summary>
    public NodeName? Arbiter { get; init; }

    /// <summary>qemu, libvirt or proxmox.</summary>
    public string Hypervisor { get; init; } = "qemu";

    /// <summary>Storages that all nodes share, each with its directory or Ceph pool.</summary>
    public ImmutableSortedDictionary<string, string> Storages { get; init; } = ImmutableSortedDictionary<string, string>.Empty;

    /// <summary>The storages that the platform defines, each with its settings as HOCON.</summary>
    public ImmutableSortedDictionary<string, string> PlatformStorages { get; init; } =
        ImmutableSortedDictionary<string, string>.Empty;

    /// <summary>Each node's address on the second link; empty without one.</summary>
    public ImmutableSortedDictionary<NodeName, string> SecondAddresses { get; init; } =
        ImmutableSortedDictionary<NodeName, string>.Empty;

    /// <summary>Whether softdog's timeout counts as a proof.</summary>
    public bool AcceptsSoftdog { get; init; }

    /// <summary>The address of each node's BMC.</summary>
    public ImmutableSortedDictionary<NodeName, string> Bmcs { get; init; } = ImmutableSortedDictionary<NodeName, string>.Empty;

    /// <summary>Who signs in to the BMCs.</summary>
    public string PowerUser { get; init; } = "";

    /// <summary>Reads <c>pve1=10.0.0.1,pve2=10.0.0.2</c>; people also put spaces or semicolons between.</summary>
    public static ImmutableSortedDictionary<NodeName, string> Addresses(IEnumerable<string> typed, string option) => Pairs(typed, option, "pve1=10.0.0.1")
        .ToImmutableSortedDictionary(pair => new NodeName(pair.Key), pair => pair.Value);

    /// <summary>Reads <c>nfs=/mnt/vm</c>.</summary>
    public static ImmutableSortedDictionary<string, string> Folders(IEnumerable<string> typed, string option)
    {
        var folders = Pairs(typed, option, "nfs=/mnt/vm").ToImmutableSortedDictionary(pair => pair.Key, pair => pair.Value, StringComparer.Ordinal);
        return folders.FirstOrDefault(folder => !Path.IsPathFullyQualified(folder.Value) && SetupStorages.CephSettings(folder.Value) is null) is { Key: { } wrong }
            ? throw new FormatException(
                $"{option}: '{folders[wrong]}' is not an absolute path; expected for example {wrong}=/mnt/vm.")
            : folders;
    }

    /// <summary>What this cluster would have to have, and does not; empty where all is there.</summary>
    public IEnumerable<string> Doubts()
    {
        if (Nodes.Count < 3)
        {
            yield return string.Create(
                CultureInfo.InvariantCulture,
                $"Failover needs three votes, and this cluster has {Nodes.Count}. "
                + $"Add nodes, or a vote-only third node with --arbiter NAME.");
        }
        if (!AcceptsSoftdog && Nodes.Keys.Where(node => node != Arbiter && !Bmcs.ContainsKey(node)).ToList() is { Count: > 0 } without)
        {
            yield return $"{string.Join(", ", without)} {(without.Count == 1 ? "has" : "have")} no fence device. "
                + "Without one or a hardware watchdog, an operator must confirm that a lost node is off before its "
                + "guests fail over.";
        }
        if (Storages.IsEmpty && PlatformStorages.IsEmpty)
        {
            yield return "No shared storage is configured. "
                + "Guests can fail over only if their disks are on shared storage.";
        }
    }

    private static Dictionary<string, string> Pairs(IEnumerable<string> typed, string option, string example)
    {
        var pairs = new Dictionary<string, string>(StringComparer.OrdinalIgnoreCase);
        foreach (var text in typed.SelectMany(t => t.Split([',', ';', ' ', '\t'], StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries)))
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
