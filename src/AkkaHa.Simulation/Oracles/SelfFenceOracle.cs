using AkkaHa.Core.Membership;
using AkkaHa.Core.Model;
using AkkaHa.Simulation.Devices;
using AkkaHa.Simulation.World;

namespace AkkaHa.Simulation.Oracles;

/// <summary>
/// The second half of S2: what a node without a majority runs ends with its lease, or with the node, whose watchdog is no longer fed. It does not ask
/// the leases of the product, but counts from the last moment at which the links could have brought one.
/// </summary>
internal sealed class SelfFenceOracle(OracleBoard board, SimulatedWorld world)
{
    /// <summary>For clocks that run slower than the world's, and for what a kill takes.</summary>
    private static readonly TimeSpan Margin = TimeSpan.FromSeconds(1);

    private static readonly TimeSpan LookInterval = TimeSpan.FromSeconds(1);

    private readonly Dictionary<(NodeName From, NodeName To), TimeSpan> _openUntil = [];
    private readonly Dictionary<NodeName, TimeSpan> _excusedUntil = [];
    private readonly Dictionary<NodeName, TimeSpan> _withEarlierVotersUntil = [];
    private readonly HashSet<Boot> _freezing = [];
    private HashSet<(NodeName From, NodeName To)> _open = [];
    private List<NodeName> _voters = [];
    private TimeSpan _nextLook;

    /// <summary>Other nodes vote from now on; a lease that the earlier ones gave lasts as long as it would have.</summary>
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

    /// <summary>Time has passed.</summary>
    public void Look()
    {
        if (world.Elapsed < _nextLook)
            return;
        _nextLook = world.Elapsed + LookInterval;
        foreach (var machine in world.Machines.Values.Where(m => m.Guests.Count > 0))
        {
            board.Checked();
            if (IsExcused(machine) || MayFreeze(machine))
                _excusedUntil[machine.Name] = world.Elapsed;
            var settings = world.Configuration.SettingsOf(machine.Name);
            // Twice, as many drivers reset only when their timer has run out twice.
            var bound = settings.Lease.NodeTtl + (2 * settings.Watchdog.Timeout) + Margin;
            var alone = world.Elapsed - LastWithMajority(machine.Name);
            // What a person has just put there is ended as soon as the node sees it.
            if (alone > bound && world.Elapsed - _excusedUntil.GetValueOrDefault(machine.Name) > bound
                && machine.Guests.Values.Any(g => !g.IsExiting && (g.Token != Token.None || world.Elapsed - g.SpawnedAt > bound)))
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
        var reachesStorage = machine.Storage == StorageState.Sound
            || (world.Settings.HasSecondStorage && machine.SecondStorage == StorageState.Sound);
        return _freezing.Contains(machine.Boot) && (!machine.Watchdog.IsArmed || reachesStorage);
    }

    /// <summary>Disarmed guests need no lease, one for a restart is longer, and without a watchdog there must be somebody who can kill them.</summary>
    private static bool IsExcused(Machine machine) =>
        machine.LeaseFreeSince is not null || (machine.IsRestarting && machine.BootTime < machine.LeaseUntil) || (!machine.Watchdog.IsArmed && (machine.KillsHang || machine.Daemon is not { IsFrozen: false }));

    /// <summary>A lease that was asked for later has had no majority's answers: to each voter a message must have gone since, and one back.</summary>
    private TimeSpan LastWithMajority(NodeName node)
    {
        // Nothing runs before a log says who votes.
        if (_voters.Count == 0)
            return TimeSpan.Zero;
        var contacts = _voters.Select(v => v == node ? OpenUntil((v, v)) : Earlier(OpenUntil((node, v)), OpenUntil((v, node)))).OrderDescending();
        return Later(contacts.ElementAtOrDefault(Majorities.Of(_voters.Count) - 1), _withEarlierVotersUntil.GetValueOrDefault(node));
    }

    private TimeSpan OpenUntil((NodeName From, NodeName To) link) => _open.Contains(link) ? world.Elapsed : _openUntil.GetValueOrDefault(link);

    private IEnumerable<(NodeName From, NodeName To)> Links(NodeName node) =>
        _voters.Where(IsUp).SelectMany(v => v == node ? [(v, v)] : new[] { (node, v), (v, node) });

    private bool IsUp(NodeName node) => world.Machines.TryGetValue(node, out var machine) && machine is { IsOn: true, Daemon: { IsFrozen: false } };

    private static TimeSpan Earlier(TimeSpan one, TimeSpan other) => one < other ? one : other;

    private static TimeSpan Later(TimeSpan one, TimeSpan other) => one > other ? one : other;
}
