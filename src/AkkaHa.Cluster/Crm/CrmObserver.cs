using System.Collections.Immutable;
using AkkaHa.Cluster.Fencing;
using AkkaHa.Cluster.Membership;
using AkkaHa.Core.Decisions;
using AkkaHa.Core.Decisions.Audit;
using AkkaHa.Core.Decisions.Crm;
using AkkaHa.Core.Decisions.Failures;
using AkkaHa.Core.Decisions.Moves;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Fencing.SelfFence;

namespace AkkaHa.Cluster.Crm;

/// <summary>What the CRM knows besides the log. It is not persisted: a new CRM observes it again.</summary>
internal sealed class CrmObserver(
    CrmContext crm, CrmLog log, FenceDevices fencing, ILeaseGuard guard, bool readsCanaries, Action onChange)
{
    /// <summary>The observations as they arrived. Setting them does not trigger a decision.</summary>
    public Observations Observed { get; set; } =
        new Observations { Now = TimeSpan.Zero, LeadingSince = crm.Now }.LookAgain(crm.Settings, crm.Now) with
        {
            Hosts = WithConfiguredHosts(HostEvidence.None, crm.Node, fencing),
            CanaryWrites = readsCanaries ? [] : null,
        };

    public ClusterClock Clock { get; set; } = new();

    public Auditor Auditor { get; } = new();

    public MovePauses MovePauses { get; } = new();

    public SlowRounds Rounds { get; set; } = new(crm.Node.Times.StopTimeoutOf);

    /// <summary>Whether this CRM has authority and reaches a majority of the votes.</summary>
    public bool MayDecide => log.HasAuthority && log.Projected.Configuration?.IsMajority(Observed.Reached) == true;

    /// <summary>Notes the time in which the nodes' reports could not have arrived.</summary>
    public void OnTick()
    {
        var next = Observed.LookAgain(crm.Settings, crm.Now);
        Observed = MayDecide ? next : next with { ListeningSince = crm.Now };
    }

    /// <summary>Stores new observations and triggers a decision.</summary>
    public void Update(Observations observed)
    {
        if (ReferenceEquals(observed, Observed))
            return;
        Observed = observed;
        onChange();
    }

    /// <summary>The input for a decision: the observations with the current time and all that depends on it.</summary>
    public Observations Current()
    {
        var node = crm.Node;
        return Observed with
        {
            Now = crm.Now,
            Clock = Clock.Read(crm.HostClock, crm.Now),
            HostUptime = node.BootTime(),
            HasJustResumed = node.BootTime() - guard.Freeze?.Notices.FrozenAt < crm.Settings.ReturnGrace,
            OrderedAt = Rounds.OrderedAt,
            PausedMoves = MovePauses.Running(crm.Now),
            Duplicated = Auditor.Duplicated(log.Projected, Observed.Reports),
            Unexpected = Auditor.Unexpected,
            Epoch = log.Epoch,
        };
    }

    /// <summary>A proof counts as a power reading, so that guests do not wait for a dead BMC a second time.</summary>
    public Observations WithProvenOff(NodeName node) =>
        Observed.WithOffHost(node, log.Committed.AppliedIndex, onBy: null, crm.Now);

    public void ObserveLevels(MembershipView view) => Observed = Observed with
    {
        Levels = crm.Node.Nodes.Keys.ToImmutableSortedDictionary(
            node => node, node => view.Levels.TryGetValue(node, out var level) ? level : (FeatureLevel?)null),
    };

    public void ObserveLinks() => Observed = DegradedLinks.Observe(Observed, crm.Node.Degraded, crm.Now);

    public void OnReloaded() =>
        Update(Observed with { Hosts = WithConfiguredHosts(Observed.Hosts, crm.Node, fencing) });

    private static HostEvidence WithConfiguredHosts(HostEvidence hosts, LocalNode node, FenceDevices fencing) =>
        hosts with
        {
            Readable = [.. (fencing.HostProbe is null ? fencing.Levels.Keys : node.Nodes.Keys).Except(node.Arbiters)],
            Addressable = fencing.HostProbe is null ? [] : [.. node.Nodes.Keys.Except(node.Arbiters)],
            ProvingLevels = (
                from host in fencing.Levels
                from level in host.Value
                where level.TrueForAll(device => device.ProvesOff)
                select (host.Key, Devices: level.ConvertAll(device => device.Name)))
                .ToLookup(level => level.Key, level => level.Devices),
            FencedManually = [.. fencing.Levels.Keys.Where(host => fencing.DevicesOf(host).Exists(FenceGap.IsManual))],
        };
}
