using System.Collections.Immutable;
using AkkaHa.Cli.Assess.Hosts;
using AkkaHa.Cli.Assess.Managers;
using AkkaHa.Core.Decisions;
using AkkaHa.Core.Decisions.Placement;
using AkkaHa.Core.Membership;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Disks;
using AkkaHa.Core.State;

namespace AkkaHa.Cli.Assess;

/// <summary>What a CRM would know if AkkaHa ran on the assessed hosts, and each had a proving watchdog.</summary>
internal sealed class ClusterModel
{
    public ClusterModel(AssessedCluster cluster, bool hasArbiter)
    {
        Cluster = cluster;
        var hosts = cluster.Hosts.FindAll(host => host.Survey is not null);
        // A host that was not read still votes.
        List<NodeName> members = [.. cluster.Hosts.Select(host => host.Name)];
        if (hasArbiter)
            members.Add(Corosync.Device);
        var voters = members.ToImmutableSortedDictionary(name => name, name => new Voter(name, Guid.Empty, 0));
        State = ClusterState.Empty with
        {
            Configuration = new(0, 0, voters),
            Zones = cluster.Zones,
            Nodes = hosts.ToImmutableSortedDictionary(host => host.Name, NodeOf),
            Resources = cluster.Guests.ToImmutableSortedDictionary(
                guest => guest.Id, guest => Measured(guest).Evidence.Adopted(SessionOf(guest.Host), default)),
        };
        Seen = new Observations
        {
            Now = TimeSpan.Zero,
            LeadingSince = TimeSpan.Zero,
            Clock = cluster.Now,
            Members = [.. members],
            HeardAt = hosts.ToImmutableSortedDictionary(host => host.Name, _ => TimeSpan.Zero),
            Reports = hosts.Where(host => host.Checks is not null || host.Survey!.Outage is not null)
                .ToImmutableSortedDictionary(host => host.Name, ReportOf),
        };
        ForAnyManager = cluster.Guests.Aggregate(State, (state, guest) => state.With(state.Resources[guest.Id] with
        {
            Definition = guest.Definition with { Driver = guest.Definition.Driver! with { BoundBecause = null } },
        }));
    }

    public static ManagerSettings Settings { get; } = ManagerSettings.Default;

    public AssessedCluster Cluster { get; }

    public ClusterState State { get; }

    /// <summary>The state without the ties of guests to their hosts, of which some bind only AkkaHa.</summary>
    public ClusterState ForAnyManager { get; }

    public Observations Seen { get; }

    public static NodeReport EmptyReport(NodeName node) =>
        new(SessionOf(node), node.Value, 0, 0, ImmutableSortedDictionary<ResourceId, GuestReport>.Empty);

    public static ResourceRecord RecordOf(SurveyedGuest guest) =>
        new(guest.Definition, RequestedState.Started, ActualState.Started)
        {
            Data = GuestData.Unknown with
            {
                Disks = guest.Disks with { All = guest.Disks.All.FindAll(disk => disk.IdentifiesData) },
            },
        };

    /// <summary>Why a host has other data under the name of one of the guest's disks; null if it has not.</summary>
    public string? OtherData(AssessedGuest guest, NodeName host) => (
        from home in guest.Found.Stamps
        where StampOn(host, guest, home)?.IsOtherThan(home) == true
        let storage = guest.Definition.Disks.First(disk => disk.Path == home.Path).Storage
        select new DataMismatch.WritesMissing(storage, guest.Host).Text).FirstOrDefault();

    private ResourceRecord Measured(AssessedGuest guest)
    {
        var record = RecordOf(guest.Found);
        var memory = Cluster.Host(guest.Host)?.Checks?.Report.Standby.Memory;
        var needed = UsageNotes.NeededMemory(record, memory, Cluster.Now);
        return record with { Data = record.Data with { NeededMemoryMib = needed } };
    }

    private static Session SessionOf(NodeName node) => new(new(node, new("assessed")), 0);

    private static NodeRecord NodeOf(AssessedHost host) => new(host.Name, host.Name.Value, NodeCondition.Online)
    {
        Admitted = SessionOf(host.Name).Boot,
        Session = SessionOf(host.Name),
        MemoryMib = host.Survey!.MemoryMib,
        Terms = LeaseTerms.None with { IsArmed = true },
    };

    private static bool LacksDevice(NodeReport host, AssessedGuest guest, DiskFingerprint home) =>
        home.Kind == FingerprintKind.Device
        && host.Disks.GetValueOrDefault(guest.Id)?.Find(home.Name) is not { IdentifiesData: true };

    private DiskStamp? StampOn(NodeName host, AssessedGuest guest, DiskStamp home) =>
        Cluster.Host(host)?.Checks?.Stamps.GetValueOrDefault($"{guest.Id}")?.Find(disk => disk.Path == home.Path);

    // A daemon would refuse these guests because of its storages' probes and marks.
    private NodeReport ReportOf(AssessedHost host)
    {
        var report = host.Checks?.Report ?? EmptyReport(host.Name) with
        {
            Drivers = [.. Cluster.Guests.Select(guest => guest.Definition.Driver!.Name).Distinct()],
        };
        var refusals =
            from guest in Cluster.Guests
            where guest.Host != host.Name && !report.CannotRun.ContainsKey(guest.Id)
            let missing = guest.Found.Stamps.Find(home => StampOn(host.Name, guest, home) is null)
            let absent = guest.Found.Disks.All.Find(disk => LacksDevice(report, guest, disk))
            let refusal = host.Survey!.Outage is not null ? "its hypervisor does not answer"
                : missing is not null ? $"it cannot read {missing.Path} (check the mount)"
                : absent is not null ? $"it lacks the LUN of {absent.Name} (log in to the SAN, and rescan)"
                : OtherData(guest, host.Name)
            where refusal is not null
            select KeyValuePair.Create(guest.Id, refusal);
        return report with { CannotRun = report.CannotRun.AddRange(refusals) };
    }
}
