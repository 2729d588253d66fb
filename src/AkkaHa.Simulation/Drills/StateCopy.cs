using System.Collections.Immutable;
using AkkaHa.Cluster.StateLog;
using AkkaHa.Core.Log;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Disks;
using AkkaHa.Core.State;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Node.Settings;
using AkkaHa.Node.State;
using AkkaHa.Simulation.World;
using Hocon = AkkaHa.Node.Hocon;

namespace AkkaHa.Simulation.Drills;

/// <summary>
/// Builds a simulated cluster from the state log of a live one, with the same nodes, boots, votes, rules and guest
/// placement. All daemons start afresh, as after an upgrade.
/// </summary>
internal static class StateCopy
{
    private static readonly TimeSpan Lease = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan Later = TimeSpan.FromHours(1);

    /// <summary>
    /// <paramref name="settings"/> and <paramref name="live"/> are one node's settings, parsed and as HOCON.
    /// </summary>
    public static SimulatedWorld Create(NodeSettings settings, Hocon.Config live, StateContent content, long seed)
    {
        // Simulated machines have none of the real disks, so they could never show the same data.
        var state = content.State.Resources.Values
            .Aggregate(content.State, (copy, guest) => copy.With(guest with { Data = GuestData.Unknown }));
        var world = new SimulatedWorld(new WorldSettings
        {
            Seed = seed,
            Nodes = [.. settings.Nodes.Keys],
            Arbiters = settings.Arbiters,
            Live = live,
            Drivers = [.. state.Resources.Values.Select(guest => guest.Definition.Driver?.Name).OfType<string>()
                .Prepend("qemu").Distinct()],
            HasHeartbeatArea = state.Nodes.Values.Any(node => node.Freeze is { Areas.IsEmpty: false }),
            MemoryOf = state.Nodes.ToImmutableSortedDictionary(n => n.Key, n => n.Value.MemoryMib),
            Fenceable = [.. settings.FenceLevels.Where(n => !n.Value.IsEmpty).Select(n => n.Key)],
            GuestStopMax = TimeSpan.FromSeconds(10),
        });
        var epoch = content.Replica.Log.EpochAt(state.AppliedIndex) ?? content.Replica.AcceptedEpoch;
        var snapshot = new LogSnapshot(state.AppliedIndex, epoch, state.Configuration!, state);
        world.Oracles.Begin(snapshot, state);
        foreach (var voter in state.Configuration!.Voters.Values.Where(v => world.Machines.ContainsKey(v.Node)))
        {
            ImmutableArray<JournalEvent> events =
            [
                new ReplicaCreated(voter.Replica), new ReplicaStarted(voter.StartCounter), new Promised(content.Replica.PromisedEpoch),
                new SnapshotInstalled(snapshot.Epoch, snapshot),
            ];
            world.Machine(voter.Node).Disk.Begin(ReplicaActor.Id, new ReplicaImage(events));
            foreach (var one in events)
                world.Oracles.Log.Durable(voter.Node, one);
        }

        foreach (var machine in world.Machines.Values)
        {
            if (!state.Nodes.TryGetValue(machine.Name, out var node) || node is not { Admitted: { } boot })
                machine.PowerOn();
            else if (node.Condition == NodeCondition.Online)
                machine.BeginAs(boot.Id, node.Identity, UpSince(node), Lease, GuestsOn(state, boot));
        }

        return world;
    }

    // A new session is accepted only if it started after the previous one.
    private static TimeSpan UpSince(NodeRecord node) => TimeSpan.FromTicks((node.Session?.StartedAtNanos ?? 0) / 100) + Later;

    private static IEnumerable<(VmDefinition Definition, Token Token)> GuestsOn(ClusterState state, Boot boot) =>
        from resource in state.Resources.Values
        where resource.Actual == ActualState.Started && resource.Owner?.Boot == boot
        let definition = resource.Definition
        let disks = definition.Disks.Select(d => new VmDisk(d.Path) { Storage = d.Storage })
        select (new VmDefinition(definition.Id, definition.Uuid, [.. disks])
        {
            MemoryMib = definition.MemoryMib,
            Cpus = definition.Cpus,
            Driver = definition.Driver,
        }, resource.Token);
}
