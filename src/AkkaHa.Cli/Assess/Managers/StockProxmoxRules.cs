using System.Collections.Immutable;
using AkkaHa.Core.Decisions.Following;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Protection;
using AkkaHa.Core.State;
using AkkaHa.Devices.Drivers.Proxmox;
using AkkaHa.Devices.Drivers.Proxmox.Ha;
using AkkaHa.Devices.Fencing.Watchdog;

namespace AkkaHa.Cli.Assess.Managers;

/// <summary>What Proxmox's own HA would do. It checks no target, and fences by watchdog alone.</summary>
internal sealed class StockProxmoxRules(AssessedCluster cluster, Dictionary<string, string> texts) : IManagerRules
{
    // pmxcfs keeps a dead node's locks for 120 s. Then the CRM and the LRM each need up to a round of 10 s.
    private static readonly TimeSpan LockAndRounds = TimeSpan.FromSeconds(130);

    // A new CRM first waits for the old one's lock, and only then counts a node's minute of grace.
    private static readonly TimeSpan FenceDelay = TimeSpan.FromSeconds(60);

    private readonly Corosync _corosync = new(texts["corosync.conf"]);
    private readonly StockStatus _status = StockStatus.Parse(texts["ha/manager_status"]);
    private readonly HaConfig _config = HaParser.Parse(
        new(texts["ha/resources.cfg"], texts["ha/groups.cfg"], texts["ha/rules.cfg"]), new(HasRules: true),
        [.. cluster.Hosts.Select(host => host.Name.Value)]);

    public bool HasArbiter => _corosync.HasDevice;

    public string WayIn => "akkaha setup";

    public IEnumerable<Remark> Remarks
    {
        get
        {
            foreach (var remark in _corosync.Remarks(cluster))
                yield return remark;
            if (IsDeviceSilent)
            {
                yield return new(
                    RemarkKind.Warning, "qdevice-silent", "The QDevice casts no vote. See: corosync-qdevice-tool -s");
            }

            foreach (var (id, service) in _status.ServiceStatus?.Where(each => each.Value.State == "error") ?? [])
            {
                yield return new(RemarkKind.Critical, "guest-error",
                    $"{id} is in HA's error state on {service.Node}, and is not recovered. Fix the cause, then run: "
                    + $"ha-manager set {id} --state disabled; ha-manager set {id} --state started");
            }

            foreach (var name in _config.Unread)
                yield return new(RemarkKind.Unknown, "unread-rule", $"What the HA rule {name} means.");
            foreach (var text in _config.Infeasible)
                yield return new(RemarkKind.Warning, "ignored-rule", text);
            if (cluster.Hosts.Exists(host => WatchdogDriver.Softdog.Identity == host.Survey?.Watchdog))
                yield return new(RemarkKind.Unknown, "softdog", "Whether softdog resets a host whose kernel hangs.");
        }
    }

    private bool IsDeviceSilent => Corosync.IsDeviceSilent(texts.GetValueOrDefault(StockProxmox.Votes, ""));

    private bool SchedulesByLoad =>
        ProxmoxValue.Parse(ProxmoxFile.Guest(texts["datacenter.cfg"].Split('\n')).GetValueOrDefault("crs", ""))
            .Option("ha") is not (null or "basic");

    public IEnumerable<Outcome> If(Failure failure)
    {
        var alive = cluster.Hosts.Select(host => host.Name).Except(failure.Hosts)
            .Where(node => _status.Of(node) is null or "online" or "maintenance").ToHashSet();
        var scheduler = new StockScheduler(
            _config, [.. alive.Where(node => _status.Of(node) != "maintenance")], Places(failure));
        var standstill = Standstill(alive);
        var losesCrm = failure.Hosts.Any(host => host.Value == _status.MasterNode);
        var after = _corosync.Delay + LockAndRounds + (losesCrm ? FenceDelay : TimeSpan.Zero);

        // It recovers guests in the order of their ids as texts. Stopped ones are moved too, and count meanwhile.
        var stopped = _config.Guests.Values.Where(guest => guest.State == ListedState.Stopped
            && failure.Hosts.Any(h => h.Value == _status.Of(guest.Id)?.Node));
        var ids = failure.Guests.Select(guest => guest.Id).Union(stopped.Select(guest => guest.Id));
        foreach (var id in ids.OrderBy(id => $"{id}", StringComparer.Ordinal))
        {
            var guest = failure.Guests.Find(each => each.Id == id);
            if (guest is not null && (Unmanaged(guest) ?? standstill ?? Unfenced(guest.Host)) is { } objection)
            {
                yield return new(guest) { Objection = objection };
                continue;
            }

            var listed = _config.Guests[id];
            var choices = scheduler.Choices(listed);
            if (choices is [var first, ..])
                scheduler.Place(id, first);
            if (guest is not null)
            {
                yield return choices.Count == 0
                    ? Outcome.Down(guest, Reasons.NoRoom, scheduler.Refusal(listed))
                    : Start(failure, guest, choices, after);
            }
        }
    }

    public ClusterState WithRules(ClusterState state) => state with
    {
        Groups = _config.Groups,
        Affinity = RuleBook.Of(_config.Rules.Values.Select(
            rule => rule with { Resources = rule.Resources.Intersect(state.Resources.Keys) })),
        Resources = state.Resources.ToImmutableSortedDictionary(guest => guest.Key, guest => guest.Value with
        {
            Definition = guest.Value.Definition with { Group = _config.Guests.GetValueOrDefault(guest.Key)?.Group },
        }),
    };

    private Outcome Start(Failure failure, AssessedGuest guest, List<NodeName> choices, TimeSpan after)
    {
        Hindrance? Against(NodeName node) => StoppedUnit(node) is { } unit
            ? Hindrance.On(node, Reasons.NoStandby, $"{unit} does not run (systemctl start {unit})", startFails: true)
            : failure.Against(guest, node);

        var (target, hindrances) = (choices[0], choices.ConvertAll(Against));
        var (first, found) = (hindrances[0], hindrances.OfType<Hindrance>().ToList());
        if (first is not { StartFails: true })
            failure.Place(guest, target);
        if (SchedulesByLoad && found.Count > 0 && found.Count < choices.Count)
        {
            return Outcome.Down(guest, Reasons.NotPlaced,
                $"The scheduler chooses by load, and {Hindrance.OfAll(found).Text}");
        }

        if (first is not { StartFails: true })
            return new(guest) { Target = target, After = after, Objection = first?.Answer };

        // After failed starts, the LRM of the target migrates the guest offline. That refuses many of the same causes.
        var relocations = StoppedUnit(target) is null ? _config.Guests[guest.Id].MaxRelocate : 0;
        var tried = hindrances.Take(1 + relocations).ToList();
        return tried.FindIndex(each => each is not { StartFails: true }) is > 0 and var next
            ? Outcome.Down(guest, Reasons.NotPlaced,
                $"It is tried on {target} first, and then on {choices[next]} if it can be migrated: "
                + $"{first.Answer.Text}")
            : new(guest) { Objection = Hindrance.OfAll([.. tried.OfType<Hindrance>()]) };
    }

    private Answer? Unmanaged(AssessedGuest guest)
    {
        Answer Because(string text) => new(Outcome.NotManaged, null, text);

        return _config.Guests.GetValueOrDefault(guest.Id)?.State switch
        {
            null => Because("It is not under HA. Run: ha-manager add ID"),
            not ListedState.Started =>
                Because("HA is not asked to keep it running. Run: ha-manager set ID --state started"),
            _ => _status.Of(guest.Id)?.State switch
            {
                "error" => new(Reasons.Blocked, null, "HA does not recover it in the error state"),
                "freeze" when _status.Disarm is null => new(Reasons.Blocked, null,
                    $"HA has frozen it. Run on {guest.Host}: systemctl start {StockProxmox.Lrm}"),
                _ => null,
            },
        };
    }

    /// <summary>Why no guest at all would be recovered.</summary>
    private Answer? Standstill(HashSet<NodeName> alive) =>
        _corosync.Nodes.Count < 2 ? new(Reasons.NoStandby, null, "Its host is in no cluster. See: pvecm create")
        : _status.Disarm is not null ? new(Reasons.Disarmed, null, "HA is disarmed. Run: ha-manager crm-command arm-ha")
        : _corosync.QuorumLoss(alive, IsDeviceSilent) is { } loss ? new(Reasons.NoQuorum, null,
            $"{loss}, and the other hosts with HA guests would reset themselves. "
            + (_corosync.HasDevice ? "Add a node, or repair the missing vote" : "Add a vote: pvecm qdevice setup IP"))
        : alive.All(node => IsStopped(node, StockProxmox.Crm))
            ? new(Reasons.NoStandby, null, $"No other host has a CRM. Run there: systemctl start {StockProxmox.Crm}")
        : null;

    private Answer? Unfenced(NodeName host) => IsStopped(host, StockProxmox.WatchdogMux)
        ? new(Reasons.NoFencing, null, $"Nothing fences {host}, so after a network failure it could run twice. "
            + $"Run there: systemctl start {StockProxmox.WatchdogMux}")
        : null;

    private string? StoppedUnit(NodeName node) =>
        Array.Find([StockProxmox.Lrm, StockProxmox.WatchdogMux], unit => IsStopped(node, unit));

    private bool IsStopped(NodeName node, string unit) =>
        cluster.SurveyOf(node)?.Texts.GetValueOrDefault(unit) is not (null or HostCommand.Active);

    private Dictionary<ResourceId, NodeName> Places(Failure failure)
    {
        var managed =
            from id in _config.Guests.Keys
            let service = _status.Of(id)
            where service is { TakesRoom: true } && NodeName.IsValid(service.Node)
            select (Id: id, Node: new NodeName(service.Node!));
        var others = cluster.Guests
            .Where(guest => texts.ContainsKey(StockProxmox.CountsAll) && _status.Of(guest.Id) is null)
            .Select(guest => (guest.Id, Node: guest.Host));
        return managed.Concat(others).Where(guest => !failure.Hosts.Contains(guest.Node)).ToDictionary();
    }
}
