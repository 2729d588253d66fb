using AkkaHa.Core.Membership;
using AkkaHa.Core.Model;
using AkkaHa.Simulation.Devices;
using AkkaHa.Simulation.World;

namespace AkkaHa.Simulation.Oracles;

/// <summary>
/// The second half of S2: the guests of a node without a majority are killed or held when its lease expires, or
/// reset by its watchdog. The oracle ignores the product's leases, and counts from the last moment at which the links
/// allowed a renewal.
/// </summary>
internal sealed class SelfFenceOracle(OracleBoard board, SimulatedWorld world)
{
    /// <summary>Allows for slow clocks and for the duration of a kill.</summary>
    private static readonly TimeSpan Margin = TimeSpan.FromSeconds(1);

    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(1);

    private readonly Dictionary<(NodeName From, NodeName To), TimeSpan> _openUntil = [];
    private readonly Dictionary<NodeName, TimeSpan> _excusedUntil = [];
    private readonly Dictionary<NodeName, TimeSpan> _withEarlierVotersUntil = [];
    private readonly HashSet<Boot> _freezing = [];
    private readonly Dictionary<Boot, TimeSpan> _lostOverruns = [];
    private readonly Dictionary<Guest, TimeSpan> _sparedUntil = [];
    private HashSet<(NodeName From, NodeName To)> _open = [];
    private List<NodeName> _voters = [];
    private TimeSpan _nextPoll;

    /// <summary>A lease that the previous voters granted stays valid until it expires.</summary>
    public void VotersChanged(IEnumerable<NodeName> voters)
    {
        foreach (var node in world.Machines.Keys)
            _withEarlierVotersUntil[node] = LastWithMajority(node);
        _voters = [.. voters];
        TopologyChanged();
    }

    public void TopologyChanged()
    {
        foreach (var link in _open)
            _openUntil[link] = world.Elapsed;
        _open = [.. world.Machines.Keys.Where(IsUp).SelectMany(Links).Where(l => !world.Links.IsCut(l.From, l.To))];
    }

    public void Poll()
    {
        if (world.Elapsed < _nextPoll)
            return;
        _nextPoll = world.Elapsed + PollInterval;
        foreach (var machine in world.Machines.Values.Where(m => m.Guests.Count > 0))
        {
            board.Checked();
            if (IsExcused(machine) || MayFreeze(machine))
                _excusedUntil[machine.Name] = world.Elapsed;
            var settings = world.Configuration.SettingsOf(machine.Name);
            // The timeout counts twice, because many drivers reset only on the second expiry.
            var bound = settings.Lease.NodeTtl + OverrunOf(machine) + (2 * settings.Watchdog.Timeout) + Margin;
            var alone = world.Elapsed - LastWithMajority(machine.Name);
            // A node that loses its saved terms no longer spares a guest, and needs the usual time to end it.
            foreach (var spared in machine.Guests.Values.Except(machine.FencedGuests))
                _sparedUntil[spared] = world.Elapsed;
            var fenced = machine.FencedGuests.Where(g => world.Elapsed - _sparedUntil.GetValueOrDefault(g) > bound);
            // A guest that was just started manually is killed only once the node finds it.
            bool IsOverdue(Guest g) =>
                g is { IsExiting: false, IsHeld: false } && (g.Token != Token.None || world.Elapsed - g.SpawnedAt > bound);
            if (alone > bound && world.Elapsed - _excusedUntil.GetValueOrDefault(machine.Name) > bound
                && fenced.Any(IsOverdue))
            {
                board.Violated("S2", FormattableString.Invariant(
                    $"{machine.Name} runs {string.Join(", ", machine.Guests.Keys)}, {alone.TotalSeconds:0.0} s after a majority of the votes could last renew its lease."));
            }
        }
    }

    /// <summary>
    /// Guests outlive the lease only on committed terms, and with a watchdog only while the storage is reachable. That
    /// they end before a proof is checked by <see cref="WriterOracle"/>.
    /// </summary>
    private bool MayFreeze(Machine machine)
    {
        var node = board.State.Nodes.GetValueOrDefault(machine.Name);
        // A restore can take committed terms out of the log again.
        if (node is { Freeze.KeepsGuests: true } && node.Admitted == machine.Boot)
            _freezing.Add(machine.Boot);
        var reachesStorage = machine.Storage == StorageState.Healthy
            || (world.Settings.HasSecondStorage && machine.SecondStorage == StorageState.Healthy);
        return _freezing.Contains(machine.Boot) && (!machine.Watchdog.IsArmed || reachesStorage);
    }

    private TimeSpan OverrunOf(Machine machine)
    {
        var node = board.State.Nodes.GetValueOrDefault(machine.Name);
        var overrun = node?.Admitted == machine.Boot ? node.Freeze?.Overrun ?? TimeSpan.Zero : TimeSpan.Zero;
        if (overrun > TimeSpan.Zero)
            _lostOverruns[machine.Boot] = overrun;
        // A restore can take committed terms out of the log again.
        return board.State.GapEpoch > 0 ? _lostOverruns.GetValueOrDefault(machine.Boot) : overrun;
    }

    /// <summary>
    /// Disarmed guests need no lease, and a restart lease is longer. Without a watchdog, only a running daemon whose
    /// kills work can enforce the lease.
    /// </summary>
    private static bool IsExcused(Machine machine) =>
        machine.LeaseFreeSince is not null || HasRestartLease(machine) || CannotSelfFence(machine);

    private static bool HasRestartLease(Machine machine) =>
        machine.IsRestarting && machine.BootTime < machine.LeaseUntil;

    private static bool CannotSelfFence(Machine machine) =>
        !machine.Watchdog.IsArmed && (machine.KillsHang || machine.Daemon is not { IsSuspended: false });

    /// <summary>
    /// The latest time at which a lease request could have succeeded. It needs a message to each voter of a majority,
    /// and one back.
    /// </summary>
    private TimeSpan LastWithMajority(NodeName node)
    {
        // No guest runs before the log names the voters.
        if (_voters.Count == 0)
            return TimeSpan.Zero;
        var contacts = _voters
            .Select(v => v == node ? OpenUntil((v, v)) : Earlier(OpenUntil((node, v)), OpenUntil((v, node))))
            .OrderDescending();
        var withCurrentVoters = contacts.ElementAtOrDefault(Majorities.Of(_voters.Count) - 1);
        return Later(withCurrentVoters, _withEarlierVotersUntil.GetValueOrDefault(node));
    }

    private TimeSpan OpenUntil((NodeName From, NodeName To) link) =>
        _open.Contains(link) ? world.Elapsed : _openUntil.GetValueOrDefault(link);

    private IEnumerable<(NodeName From, NodeName To)> Links(NodeName node) =>
        _voters.Where(IsUp).SelectMany(v => v == node ? [(v, v)] : new[] { (node, v), (v, node) });

    private bool IsUp(NodeName node) =>
        world.Machines.TryGetValue(node, out var machine) && machine is { IsOn: true, Daemon: { IsSuspended: false } };

    private static TimeSpan Earlier(TimeSpan one, TimeSpan other) => one < other ? one : other;

    private static TimeSpan Later(TimeSpan one, TimeSpan other) => one > other ? one : other;
}
