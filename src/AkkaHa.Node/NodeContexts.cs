using System.Collections.Immutable;
using Akka.Actor;
using AkkaHa.Cluster;
using AkkaHa.Core.Decisions;
using AkkaHa.Core.Log;
using AkkaHa.Core.Membership;
using AkkaHa.Core.Model;
using AkkaHa.Core.Node;
using AkkaHa.Devices.Fencing;
using AkkaHa.Devices.Fencing.SelfFence;
using AkkaHa.Devices.Host;
using AkkaHa.Node.Settings;

namespace AkkaHa.Node;

/// <summary>What a node's actors need from their host, in addition to the settings.</summary>
/// <param name="Boot">The kernel boot.</param>
/// <param name="BoottimeNanos">CLOCK_BOOTTIME: orders the sessions of the boot.</param>
/// <param name="Identity">The machine id, which distinguishes the host from a clone.</param>
/// <param name="VmHost">The owner of the host's guests.</param>
/// <param name="LeaseGuard">Enforces the boot's lease.</param>
/// <param name="Hypervisor">A description of the hypervisor.</param>
/// <param name="FenceLevels">Each node's fence levels.</param>
/// <param name="NewUuid">Creates UUIDs.</param>
/// <param name="NewEpochUid">Returns a number that no earlier epoch of this node had.</param>
internal sealed record NodeHost(
    Boot Boot,
    Func<long> BoottimeNanos,
    string Identity,
    IVmHost VmHost,
    ILeaseGuard LeaseGuard,
    string Hypervisor,
    ImmutableSortedDictionary<NodeName, ImmutableList<ImmutableList<IFenceDevice>>> FenceLevels,
    Func<Guid> NewUuid,
    Func<long> NewEpochUid)
{
    /// <summary>How long the host's platforms would let a guest shut down without AkkaHa.</summary>
    public TimeSpan StopTimeout { get; init; }
}

/// <summary>Builds the context of a node's actors, in the same way for real and simulated hosts.</summary>
internal static class NodeContexts
{
    private const long NanosPerTick = 100;

    public static NodeContext Of(NodeSettings settings, NodeHost host)
    {
        var timing = settings.Timing;
        var times = ClusterTimes.Default with
        {
            AuthorityTtl = timing.AuthorityTtl,
            StopTimeout = timing.StopTimeout,
            IsStopTimeoutAuto = timing.IsStopTimeoutAuto,
            PlatformStopTimeout = host.StopTimeout,
        };
        return new NodeContext
        {
            Self = settings.Node,
            Nodes = settings.Nodes.ToImmutableSortedDictionary(
                n => n.Key, n => new Address("akka.tcp", AkkaConfiguration.SystemName, n.Value.Host, n.Value.Port)),
            Voters = settings.Voters,
            Arbiters = settings.Arbiters,
            NewSession = () => new Session(host.Boot, host.BoottimeNanos()),
            Identity = host.Identity,
            MemoryMib = settings.GuestMemoryMib,
            Cpus = settings.GuestCpus,
            VmHost = host.VmHost,
            LeaseGuard = host.LeaseGuard,
            BootTime = () => TimeSpan.FromTicks(host.BoottimeNanos() / NanosPerTick),
            Lease = settings.Lease,
            Agreement = SharedSettings.Of(settings),
            SettingsMayDiffer = settings.SettingsMayDiffer,
            StorageProbing = settings.StorageProbing,
            Hypervisor = host.Hypervisor,
            FenceLevels = host.FenceLevels,
            NewUuid = host.NewUuid,
            NewEpochUid = host.NewEpochUid,
            Times = times,
            Manager = new ManagerSettings(timing.RejoinGrace)
            {
                BootGrace = timing.BootGrace,
                StopTimeout = times.StopTimeoutOf,
                SilentGrace = timing.SilentGrace,
                ReturnGrace = settings.ReturnGrace,
                Lease = settings.Lease,
                DetectionTime = timing.AcceptablePause,
                FencesIsolatedNodes = settings.FencesIsolatedNodes,
                QuorumTimeout = timing.QuorumTimeout,
                SilenceLimit = ServiceSilence.LostAfter(timing.FreezeTolerance, timing.SilentGrace),
                FlapLimit = settings.FlapLimit,
                InitialShutdownPolicy = settings.InitialShutdownPolicy,
                FenceStormLimit = settings.FenceStormLimit,
                SwitchedOnAgain = settings.SwitchedOnAgain,
                Placement = settings.Placement,
                Zones = settings.Zones,
                // The log may still list an arbiter as a normal node. Fencing it would cost a vote and stop no guest.
                Fenceable = [.. host.FenceLevels.Where(n => !n.Value.IsEmpty).Select(n => n.Key).Except(settings.Arbiters)],
                Unswitchable = [.. host.FenceLevels
                    .Where(n => !n.Value.Exists(level => level.TrueForAll(d => d.SwitchesPower))).Select(n => n.Key)],
                FabricDevices = settings.FabricDevices,
                ReservationDevices = settings.ReservationDevices,
                FencingStorages = [.. settings.Storages.Where(s => s.Value.Definition.Fences).Select(s => s.Key)],
            },
            Resolver = ResolverSettings.Of(timing.StableAfter, timing.HeartbeatInterval + timing.AcceptablePause) with
            {
                JoinGrace = ResolverSettings.JoinGraceFor(timing.SilentGrace),
            },
            Formation = FormationSettings.Default with { QuorumTimeout = timing.QuorumTimeout },
            Log = LogSettings.Default with
            {
                HeartbeatInterval = LogHeartbeat(timing.AuthorityTtl),
                CheckEvery = TimeSpan.FromHours(1),
            },
        };
    }

    // Voters learn of a commit from the next round, and a stopping daemon gets its lease only after that.
    private static TimeSpan LogHeartbeat(TimeSpan authorityTtl) =>
        TimeSpan.FromTicks(Math.Min(authorityTtl.Ticks / 4, (RestartLeases.Timeout * 0.6).Ticks));
}
