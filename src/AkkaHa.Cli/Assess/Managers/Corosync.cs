using System.Globalization;
using AkkaHa.Core.Membership;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Drivers.Proxmox;

namespace AkkaHa.Cli.Assess.Managers;

/// <summary>A node of corosync, with the address of each link.</summary>
internal sealed record CorosyncNode(NodeName Name, int Id, int Votes, IReadOnlyList<string> Links);

/// <summary>The members, votes and links in a <c>corosync.conf</c>, judged as votequorum(5) does.</summary>
internal sealed class Corosync
{
    private readonly Dictionary<string, string> _settings = [];

    public Corosync(string text)
    {
        var (path, node) = (new List<string>(), new SortedDictionary<string, string>(StringComparer.Ordinal));
        foreach (var line in text.Split('\n').Select(line => line.Split('#')[0].Trim()))
        {
            var isInNode = path is ["nodelist", "node"];
            if (line.EndsWith('{'))
            {
                path.Add(line[..^1].Trim());
            }
            else if (line == "}" && path.Count > 0)
            {
                path.RemoveAt(path.Count - 1);
                if (isInNode)
                    Add(node);
            }
            else if (line.Split(':', 2, StringSplitOptions.TrimEntries) is [var key, var value])
            {
                if (isInNode)
                    node[key] = value;
                else
                    _settings[string.Join('.', path.Append(key))] = value;
            }
        }

        Delay = CorosyncTiming.Parse(text.Split('\n')).Delay;
    }

    /// <summary>The quorum device as a voter.</summary>
    public static NodeName Device { get; } = new("QDevice");

    public List<CorosyncNode> Nodes { get; } = [];

    /// <inheritdoc cref="CorosyncTiming" />
    public TimeSpan Delay { get; }

    public bool HasDevice => this["quorum.device.model"] is not null;

    public IEnumerable<Member> Members => Nodes.Select(node => new Member(node.Name, node.Links[0]));

    /// <summary>Whether one of two nodes has quorum alone.</summary>
    public bool IsTwoNode => this["quorum.two_node"] == "1" && Nodes.Count == 2 && !HasDevice && !HasTieBreaker;

    private bool HasTieBreaker => this["quorum.auto_tie_breaker"] == "1" && !HasDevice;

    private int DeviceVotes => !HasDevice ? 0
        : Number(this["quorum.device.votes"]) ?? (this["quorum.device.net.algorithm"] == "lms" ? Nodes.Count - 1 : 1);

    /// <summary>A setting outside the node list, such as <c>totem.token</c>.</summary>
    public string? this[string key] => _settings.GetValueOrDefault(key);

    /// <summary>Whether the output of <c>corosync-quorumtool -s</c> shows a quorum device that casts no vote.</summary>
    public static bool IsDeviceSilent(string status) => status.Length > 0 && !status.Split('\n').Any(
        line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries) is [_, not "0", "Qdevice", ..]
            && char.IsAsciiDigit(line.TrimStart()[0]));

    /// <summary>Why these nodes alone would have no quorum; null if they would.</summary>
    public string? QuorumLoss(IReadOnlySet<NodeName> alive, bool isDeviceSilent = false)
    {
        var own = Nodes.Where(node => alive.Contains(node.Name)).Sum(node => node.Votes);
        var left = own + (own == 0 || isDeviceSilent ? 0 : DeviceVotes);
        var all = Math.Max(Nodes.Sum(node => node.Votes) + DeviceVotes, Number(this["quorum.expected_votes"]) ?? 0);
        var winsTie = 2 * left == all && (IsTwoNode || (HasTieBreaker && alive.Contains(TieBreaker.Name)));
        return left >= Majorities.Of(all) || winsTie
            ? null
            : FormattableString.Invariant($"only {left} of {all} votes would be left, which is no quorum");
    }

    /// <summary>The hosts on which all links depend on one NIC, and the zones that hold too many votes.</summary>
    public IEnumerable<Remark> Remarks(AssessedCluster cluster)
    {
        var single = (
            from node in Nodes
            let nics = node.Links.Select(link => cluster.SurveyOf(node.Name)?.Nics.GetValueOrDefault(link)).ToList()
            where !nics.Contains(null) && nics.SelectMany(each => each!).Distinct().Count() == 1
            select $"{node.Name} ({nics[0]![0]})").ToList();
        if (single.Count > 0 && Nodes.Count > 1)
        {
            yield return new(RemarkKind.Warning, "one-link",
                $"Corosync depends on one NIC on {string.Join(", ", single)}. If their switch restarts, these hosts "
                + "lose quorum at once. Add a link through another switch: ring1_addr in corosync.conf.");
        }

        NodeName[] device = HasDevice ? [Device] : [];
        var advice = ZoneVotes.Advice(cluster.Zones, [.. Nodes.Select(node => node.Name), .. device], [.. device]);
        foreach (var (zone, text) in advice)
        {
            if (QuorumLoss(Nodes.Select(node => node.Name).Except(cluster.Zones.Members[zone]).ToHashSet()) is not null)
                yield return new(RemarkKind.Warning, "zone-votes", text);
        }
    }

    private CorosyncNode TieBreaker => this["quorum.auto_tie_breaker_node"] switch
    {
        "highest" => Nodes.MaxBy(node => node.Id)!,
        var ids => Nodes.Find(node => node.Id == Number(ids?.Split(' ')[0])) ?? Nodes.MinBy(node => node.Id)!,
    };

    private static int? Number(string? text) =>
        int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : null;

    private void Add(SortedDictionary<string, string> keys)
    {
        var links = keys.Where(key => key.Key is ['r', 'i', 'n', 'g', _, '_', ..]).Select(key => key.Value).ToList();
        if (links.Count > 0)
        {
            var (id, votes) = (keys.GetValueOrDefault("nodeid"), keys.GetValueOrDefault("quorum_votes"));
            var name = AssessedHost.NameOf(keys.GetValueOrDefault("name", links[0]));
            Nodes.Add(new(name, Number(id) ?? 0, Number(votes) ?? 1, links));
        }

        keys.Clear();
    }
}
