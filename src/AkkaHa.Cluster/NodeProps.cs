using System.Collections.Immutable;
using Akka.Actor;
using AkkaHa.Cluster.Bootstrap;
using AkkaHa.Cluster.ConfigSync;
using AkkaHa.Cluster.Credentials;
using AkkaHa.Cluster.Crm;
using AkkaHa.Cluster.Downing;
using AkkaHa.Cluster.Events;
using AkkaHa.Cluster.Fencing;
using AkkaHa.Cluster.Gateway;
using AkkaHa.Cluster.Leases;
using AkkaHa.Cluster.Lrm;
using AkkaHa.Cluster.Membership;
using AkkaHa.Cluster.Quorum;
using AkkaHa.Cluster.StateLog;
using AkkaHa.Cluster.Storage;
using AkkaHa.Core.Decisions;
using AkkaHa.Core.Membership;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Fencing.SelfFence;
using AkkaHa.Devices.Linux.Host;

namespace AkkaHa.Cluster;

/// <summary>Gives each of a node's top-level actors the parts of the <see cref="NodeContext"/> that it needs.</summary>
/// <remarks>What a reload can change is passed as a function, or in a part that reads it at each use.</remarks>
internal sealed class NodeProps(NodeContext context)
{
    private readonly LocalNode _node = new(context);
    private readonly FenceDevices _fencing = new(context);
    private readonly ILeaseGuard _guard = context.LeaseGuard;
    private readonly NodeStorages _storages =
        new(() => context.Storages, context.StorageProbing, context.DiskSight) { Marks = context.Marks };

    private readonly Func<ManagerSettings> _settings = () => context.Manager;
    private readonly Func<Agreement> _agreement = () => context.Agreement;

    private StatusReport Status => new(_node, _settings, _fencing, context.Hypervisor, context.Concerns);

    public Props Events() =>
        Props.Create(() => new EventLog(context.Self, context.Events, context.Alert, _node, context.Concerns));

    public Props Membership(IActorRef events) => Props.Create(() => new MembershipObserver(_node, events));

    public Props Resolver()
    {
        // All members must choose the same side, and those of 0.5.0 ignore the storage. So it counts only in a cluster
        // with zones, which 0.5.0 does not have.
        Func<bool> lacksStorage = () => !_settings().Zones.IsEmpty && _guard.Freeze is { LacksStorage: true };
        return Props.Create(() => new ResolverActor(_node, _fencing, context.Resolver, lacksStorage));
    }

    public Props Bootstrap(IActorRef membership, IActorRef? marks = null)
    {
        Action<Guid> onCluster = cluster =>
        {
            context.DiskOwnership?.Join(cluster);
            marks?.Tell(new ClusterKnown(cluster));
        };
        return Props.Create(() => new BootstrapActor(
            _node, _fencing, context.Formation, _agreement, context.SettingsMayDiffer, onCluster, membership));
    }

    public Props Replica(IActorRef grants)
    {
        var onCommitted = context.PowerOwners.Follow + context.OnCommitted;
        var (files, reports) = (context.Journal, new DamageReports(context.Self, context.Concerns));
        return Props.CreateBy(new ReplicaProducer(() => files?.Damage is { } damage
            ? new DamagedReplicaActor(_node, context.Log, files, damage, reports, grants)
            : new ReplicaActor(_node, context.Log, _guard, onCommitted, grants, files, reports)));
    }

    public Props Grants() => Props.Create(() => new GrantActor(_node, context.Lease, _guard));

    public Props Lease() => Props.Create(() => new LeaseActor(_node, context.Lease, _guard));

    public Props RestartLease(Action start) =>
        Props.Create(() => new RestartLeaseActor(_node, context.Lease, _guard, start));

    public Props Freeze(FreezeKeeper keeper, IActorRef events) =>
        Props.Create(() => new FreezeActor(_node, _guard, keeper, events));

    public Props Crm(IActorRef replica, IActorRef membership, IActorRef events)
    {
        var devices = new CrmDevices(
            context.StorageFence, context.DiskCheck, context.Canaries, new(context.NfsLocks, context.Ceph),
            MeasuresLoad: context.LoadMeter is not null, context.OnIntervention)
        {
            PlatformHa = context.PlatformHa,
        };
        return Props.Create(() => new CrmActor(
            _node, _settings, context.Log, _guard, _fencing, _storages, devices, Status, replica, membership, events));
    }

    public Props Lrm(IActorRef crm, IActorRef lease)
    {
        var guests = new GuestDevices(
            context.VmHost, _guard, context.GuestChecker, context.DiskOwnership,
            context.Migration, context.MigrationDeadline, context.MigrationHost)
        {
            AwaitRelease = context.AwaitRelease,
        };
        var host = new HostDevices(context.LoadMeter, context.HostJobs, () => context.Faults, context.Uplinks);
        DescribeHost describe = Describe;
        return Props.Create(
            () => new LrmActor(_node, context.NewSession, guests, host, _storages, describe, crm, lease));
    }

    public Props Shutdown(IShutdownHost host, IActorRef crm, IActorRef events) =>
        Props.Create(() => new ShutdownActor(_node, _guard.Boot, context.VmHost, host, crm, events));

    public Props Storage(IActorRef membership, IActorRef events) =>
        Props.Create(() => new StorageActor(_node, _storages, membership, events));

    public Props Marks(IActorRef membership) => Props.Create(() => new MarkActor(_node, _storages, membership));

    public Props FenceTest(IActorRef events) =>
        Props.Create(() => new FenceTestActor(_node, _fencing, _guard, context.SystemUuid, context.Concerns, events));

    public Props DrillPower(IActorRef crm) => Props.Create(() => new DrillPowerActor(_node, _fencing, crm));

    public Props FenceRelay() => Props.Create(() => new FenceRelayActor(_node, _fencing, context.Lease, _guard));

    public Props Gateway(
        IActorRef crm, IActorRef replica, IActorRef bootstrap, IActorRef membership, IActorRef events,
        IActorRef fenceTest) => Props.Create(() => new GatewayActor(
            _node, Status, _guard, context.Checklist, crm, replica, bootstrap, membership, events, fenceTest));

    public Props Quorum(IActorRef crm, IActorRef membership) =>
        Props.Create(() => new QuorumActor(_node, context.Log, _fencing, crm, membership));

    public Props Departure(IActorRef replica) => Props.Create(() => new DepartureActor(_node, context.Lease, replica));

    public Props Config(IActorRef crm, IActorRef replica, IActorRef membership, IActorRef events) => Props.Create(
        () => new ConfigActor(_node, context.ConfigStore!, context.Concerns, crm, replica, membership, events));

    public Props Credentials(ICredentialHost host, IActorRef crm, IActorRef membership, IActorRef events) =>
        Props.Create(() => new CredentialActor(_node, host, crm, membership, events));

    private NodeReport Describe(
        Session session, long sequence, ImmutableSortedDictionary<ResourceId, GuestReport> guests)
    {
        var (machine, cpu) = context.GuestDefaults();
        return new NodeReport(session, context.Identity, sequence, context.MemoryMib, guests)
        {
            SystemUuid = context.SystemUuid,
            Cpus = context.Cpus,
            HostCpus = context.HostCpus,
            MigratesLive = context.MigratesLive,
            CannotRun = context.CannotRun(),
            Standby = context.Standby(),
            CannotReceive = context.CannotReceive(),
            Disks = context.Disks(),
            Replicas = context.Replicas() ?? ImmutableSortedDictionary<ResourceId, DateTimeOffset>.Empty,
            ReplicaDeadlines =
                context.ReplicaDeadlines() ?? ImmutableSortedDictionary<ResourceId, DateTimeOffset>.Empty,
            TakesMovedGuests = context.HasManualTools,
            Machine = machine,
            Cpu = cpu,
            Problems = context.Concerns?.ProblemsOf(session.Node) ?? [],
            FenceTestAge = context.Concerns?.FenceTestAge(),
            NfsClients = context.NfsLocks?.OwnClients ?? [],
            CephIdentities = context.Ceph?.OwnIdentities ?? [],
            AwaitsCrashDump = context.AwaitsCrashDump(),
            LastShutDownBoot = context.LastShutDownBoot,
        };
    }
}
