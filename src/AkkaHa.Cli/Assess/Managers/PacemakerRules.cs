using AkkaHa.Cli.Commands.Pacemaker;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Protection;
using AkkaHa.Core.State;
using AkkaHa.Devices.Inventory.Pacemaker;

namespace AkkaHa.Cli.Assess.Managers;

/// <summary>What Pacemaker would do. Its own scheduler chooses the targets.</summary>
internal sealed class PacemakerRules : IManagerRules
{
    private readonly AssessedCluster _cluster;
    private readonly Func<SchedulerInput, Dictionary<string, string>?> _schedule;
    private readonly Cib _cib;
    private readonly Corosync _corosync;
    private readonly bool _isDeviceSilent;
    private readonly PacemakerFencing _fencing;
    private readonly Dictionary<ResourceId, CibResource> _resources;

    public PacemakerRules(AssessedCluster cluster, Func<SchedulerInput, Dictionary<string, string>?> schedule)
    {
        (_cluster, _schedule) = (cluster, schedule);
        // A host on which Pacemaker is stopped, or that is cut off, has an outdated view.
        (_cib, var texts) = cluster.With(Pacemaker.Name)
            .Select(host => (Cib: Cib.Parse(host.Survey.Texts[Pacemaker.CibText]), host.Survey.Texts))
            .MaxBy(view => view.Cib.Nodes.Count(node => node.IsOnline));
        _corosync = new(texts[Pacemaker.CorosyncText]);
        _isDeviceSilent = _corosync.HasDevice && Corosync.IsDeviceSilent(texts[Pacemaker.QuorumText]);
        _fencing = new(_cib, (node, key) => Text(NameOf(node), key));
        var byDomain = _cib.Guests.ToLookup(resource => cluster.Hosts.Select(host => FileOn(host.Name, resource))
            .FirstOrDefault(file => file is not null)?.Name);
        _resources = cluster.Guests.Where(guest => byDomain.Contains(guest.Definition.Name))
            .ToDictionary(guest => guest.Id, guest => byDomain[guest.Definition.Name].First());
    }

    public bool HasArbiter => _corosync.HasDevice;

    public string WayIn => "akkaha pacemaker switch-over";

    public IEnumerable<Remark> Remarks
    {
        get
        {
            foreach (var node in _cib.Nodes.Where(node => !node.IsOnline))
            {
                yield return new(RemarkKind.Warning, "manager-down",
                    $"Pacemaker does not run on {node.Name}. Run there: systemctl start pacemaker");
            }

            if (_isDeviceSilent)
            {
                yield return new(RemarkKind.Warning, "qdevice-silent",
                    "The quorum device casts no vote. See: corosync-qdevice-tool -s");
            }

            var areAllSeen = _cluster.Hosts.TrueForAll(host => host.Survey is { Outage: null });
            var unseen = _cib.Guests.Where(guest => guest is { IsDisabled: false, IsManaged: true })
                .Except(_resources.Values).ToLookup(_cib.RemoteHostOf, guest => guest.Id);
            if (areAllSeen && unseen.Contains(null))
            {
                yield return new(RemarkKind.Critical, "guest-down",
                    $"No host runs {string.Join(", ", unseen[null])}. See: crm_mon --one-shot --inactive --failcounts");
            }

            foreach (var remote in unseen.Where(host => host.Key is not null))
            {
                yield return new(RemarkKind.Unknown, "remote-host",
                    $"What becomes of {string.Join(", ", remote)} if the Pacemaker Remote host {remote.Key} fails.");
            }

            if (Bystanders() is [_, ..] restarted)
            {
                yield return new(RemarkKind.Warning, "needless-restart",
                    $"When another host fails, Pacemaker would also restart {string.Join(", ", restarted)} elsewhere. "
                    + "Set allow-migrate, or run: crm_attribute -t rsc_defaults -n resource-stickiness -v 1000");
            }

            var fencing = new CibFencing(_cib);
            if (fencing.IsEnabled && fencing.Devices.Any())
            {
                var mains = fencing.TrustsWatchdog
                    ? ""
                    : " If a host and its fence device lose power together, its guests stay down. SBD covers that.";
                yield return new(RemarkKind.Unknown, "fence-untested", $"No fence device was switched.{mains}");
            }

            foreach (var remark in _corosync.Remarks(_cluster))
                yield return remark;
        }
    }

    public static NodeName NameOf(CibNode node) => AssessedHost.NameOf(node.Name);

    public static string Unset(CibResource resource, string attribute) =>
        $"crm_resource --resource {resource.Id} --meta --delete-parameter {attribute}";

    public IEnumerable<Outcome> If(Failure failure)
    {
        var failed = _cib.Nodes.Where(node => failure.Hosts.Contains(NameOf(node))).ToList();
        var survivors = _cib.Nodes.Except(failed).Where(node => node.IsOnline).ToList();
        var fences = failed.ToDictionary(
            NameOf, node => _fencing.Of(node, survivors, failure.WithoutDevices.Contains(NameOf(node))));
        // No resource starts until all lost nodes are fenced.
        var worst = fences.Values.MaxBy(fence => (fence.Objection?.Reason.State, fence.Time ?? TimeSpan.MaxValue));
        var blocker = QuorumLoss(survivors) ?? (worst is { Time: null } ? worst.Objection : null);
        var stuck = failure.Guests.ToDictionary(guest => guest, guest => Unmanaged(guest) ?? blocker);
        var movable = failure.Guests.Where(guest => stuck[guest] is null)
            .ToDictionary(guest => guest, guest => _resources[guest.Id]);
        var recovery = new PacemakerRecovery(_cib, failure, survivors, FileOn);
        var outcomes = recovery.Of(movable, bans => _schedule(new(_cib, failed.ConvertAll(node => node.Name), bans)));
        return failure.Guests.ConvertAll(guest => stuck[guest] is { } objection
            ? new Outcome(guest) { Objection = objection }
            : outcomes[guest] is { Target: not null } started
                ? started with
                {
                    After = _corosync.Delay + worst!.Time,
                    Objection = worst.Objection ?? started.Objection,
                }
                : outcomes[guest]);
    }

    public ClusterState WithRules(ClusterState state)
    {
        var ids = _resources.Where(guest => state.Resources.ContainsKey(guest.Key))
            .DistinctBy(guest => guest.Value).ToDictionary(guest => guest.Value.Id, guest => guest.Key);
        var import = new PlacementImport(_cib, ids, AssessedHost.NameOf);
        foreach (var id in ids.Values)
        {
            var (record, group) = (state.Resources[id], import.GroupOf(_resources[id], null));
            state = state.With(record with { Definition = import.Apply(_resources[id], record.Definition, group) });
            if (group is not null)
                state = state with { Groups = state.Groups.SetItem(group.Name, group) };
        }

        return state with { Affinity = RuleBook.Of(import.Rules) };
    }

    /// <summary>The guests on surviving hosts that the scheduler would stop and start on another.</summary>
    private List<string> Bystanders() =>
    [
        .. (from node in _cib.Nodes
            where node.IsOnline
            let starts = _schedule(new(_cib, [node.Name], [])) ?? []
            from guest in _cluster.Guests
            where guest.Host != NameOf(node) && _resources.ContainsKey(guest.Id)
            where starts.ContainsKey(_resources[guest.Id].Id)
            select guest.Name).Distinct(),
    ];

    private Answer? QuorumLoss(List<CibNode> survivors)
    {
        if (_corosync.IsTwoNode && _fencing.IsDisklessSbd)
        {
            return new(Reasons.NoQuorum, null, "With two_node and no disk, SBD would reset the other host too. "
                + "Add a quorum device (corosync-qdevice), or give SBD a shared disk");
        }

        if (_cib.Options["no-quorum-policy"] == "ignore")
            return null;
        if (_corosync.Nodes.Count == 0)
            return new(Reasons.NoVerdict, null, "the votes are unknown. Add a nodelist to corosync.conf");
        var alive = _corosync.Nodes
            .Where(node => survivors.Exists(each => each.Id == $"{node.Id}" || NameOf(each) == node.Name))
            .Select(node => node.Name).ToHashSet();
        var remedy = _cib.Nodes.Any(node => !node.IsOnline) ? "Start Pacemaker on all hosts"
            : _isDeviceSilent ? "Repair the quorum device"
            : "Add a host or a quorum device (corosync-qdevice), and give each host one vote";
        return _corosync.QuorumLoss(alive, _isDeviceSilent) is { } loss
            ? new(Reasons.NoQuorum, null, $"{loss}. {remedy}")
            : null;
    }

    private Answer? Unmanaged(AssessedGuest guest)
    {
        var node = _cib.Nodes.FirstOrDefault(each => NameOf(each) == guest.Host);
        var text = !_resources.TryGetValue(guest.Id, out var resource)
                ? "Pacemaker does not manage it. Create an ocf:heartbeat:VirtualDomain resource for it"
            : resource.IsReleased ? "Pacemaker has released it to AkkaHa. See: akkaha status"
            : _cib.IsInMaintenance
                ? "Pacemaker is in maintenance mode. Run: crm_attribute --name maintenance-mode --delete"
            : node is not { IsOnline: true }
                ? $"Pacemaker does not run on {guest.Host}. Run there: systemctl start pacemaker"
            : node.IsInMaintenance
                ? $"its host is in maintenance. Run: crm_attribute --node {node.Name} --name maintenance --delete"
            : resource.Meta.Flag("maintenance") == true ? $"It is in maintenance. Run: {Unset(resource, "maintenance")}"
            : !resource.IsManaged ? $"It is unmanaged. Run: {Unset(resource, "is-managed")}"
            : resource.IsDisabled ? $"It is disabled. Run: {Unset(resource, "target-role")}"
            : null;
        return text is null ? null : new(Outcome.NotManaged, null, text);
    }

    private string? Text(NodeName host, string key) => _cluster.SurveyOf(host)?.Texts.GetValueOrDefault(key);

    private DomainFile? FileOn(NodeName host, CibResource resource) =>
        Text(host, resource.ConfigFile) is { } text ? DomainFile.Parse(text) : null;
}
