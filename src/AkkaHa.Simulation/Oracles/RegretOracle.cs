using AkkaHa.Core.Log;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Simulation.Devices;
using AkkaHa.Simulation.World;

namespace AkkaHa.Simulation.Oracles;

/// <summary>
/// A7: no guest would have been better off if AkkaHa had done nothing. A gap that is shorter than the tolerance costs
/// no guest its process, and a guest that is killed in a longer one promptly runs on another node.
/// </summary>
internal sealed class RegretOracle(OracleBoard board, SimulatedWorld world)
{
    // A power-off, its proof and a start.
    private static readonly TimeSpan StartTime = TimeSpan.FromSeconds(12);

    // A host that returns between its denial and its proof has lost a race that no design avoids.
    private static readonly TimeSpan ProofTime = TimeSpan.FromSeconds(4);

    private sealed record Kill(NodeName Node, string How, TimeSpan Deadline);

    private readonly SortedDictionary<ResourceId, Kill> _awaited = [];
    private TimeSpan _gapBegan;
    private TimeSpan _gapEnds;
    private TimeSpan? _deniedAt;

    /// <summary>Gaps that overlap count as one.</summary>
    public void GapBegins(TimeSpan lasts)
    {
        if (world.Elapsed > _gapEnds)
            (_gapBegan, _deniedAt) = (world.Elapsed, null);
        _gapEnds = new[] { _gapEnds, world.Elapsed + lasts }.Max();
    }

    public void Committed(LogCommand command)
    {
        if (command is LoseNode)
            _deniedAt = world.Elapsed;
    }

    public void Killed(Machine machine, Guest guest, string how)
    {
        board.Checked();
        if (guest.State != RunState.Running || world.RunningOn(guest.Id).Any(node => node != machine.Name))
            return;
        var settings = world.Configuration.SettingsOf(machine.Name);
        var gap = _gapEnds - _gapBegan;
        if (gap < settings.Timing.SilentGrace)
        {
            board.Violated("A7", FormattableString.Invariant(
                $"{guest.Id} has lost its process on {machine.Name} in a gap of {gap.TotalSeconds:0.0} s: {how}."));
        }

        // No node may run a guest while time could prove it dead, and this one cannot be frozen instead.
        var isRequired = machine.Watchdog.IsArmed && !SimulatedHoldHost.IsHoldable(machine, guest)
            && world.Elapsed - _gapBegan >= settings.Timing.SilentGrace && IsManaged(guest.Id);
        var hasLostRace = _gapEnds - _deniedAt < ProofTime;
        // Its host was powered off for the sake of another guest.
        var isBystander = !IsManaged(guest.Id) && !machine.IsOn && machine.Guests.Keys.Any(IsManaged);
        if (isRequired || hasLostRace || isBystander)
            return;
        if (world.Elapsed > _gapEnds)
            board.Violated("A7", $"{guest.Id} was killed on {machine.Name} when it could have continued there: {how}.");
        _awaited[guest.Id] = new(machine.Name, how, world.Elapsed + StartTime);
    }

    public void Runs(Machine machine, Guest guest)
    {
        if (_awaited.GetValueOrDefault(guest.Id)?.Node != machine.Name)
            _awaited.Remove(guest.Id);
    }

    public void Poll()
    {
        foreach (var (id, kill) in _awaited.Where(guest => world.Elapsed > guest.Value.Deadline))
            board.Violated("A7", $"{id} was killed on {kill.Node}, and has not started elsewhere: {kill.How}.");
    }

    private bool IsManaged(ResourceId id) => board.State.Resources.GetValueOrDefault(id) is { IsWanted: true };
}
