using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Protection;
using AkkaHa.Protocol.Operator;
using AkkaHa.Simulation.Faults;
using AkkaHa.Simulation.World;

namespace AkkaHa.Simulation.Oracles;

/// <summary>
/// L4: a guest that was protected for a minute comes back after any single failure that its verdict covers. The oracle
/// reads the status that the simulated operator gets, and the machines.
/// </summary>
internal sealed class VerdictOracle(SimulatedWorld world)
{
    public static readonly TimeSpan Steady = TimeSpan.FromMinutes(1);

    private static readonly TimeSpan MaxSilence = TimeSpan.FromSeconds(5);

    private Dictionary<ResourceId, (TimeSpan Since, GuestVerdict Verdict)> _protected = [];
    private Dictionary<ResourceId, TimeSpan> _survivesZoneSince = [];
    private TimeSpan _shownAt;

    // Without a CRM's answer the operator sees every verdict as unknown.
    private bool IsCurrent => world.Elapsed - _shownAt < MaxSilence;

    public void Shown(StatusReply status)
    {
        _protected = (
            from guest in status.Resources
            where guest.ShownVerdict is { State: ProtectionState.Protected }
            let since = IsCurrent && _protected.TryGetValue(guest.Id, out var known) ? known.Since : world.Elapsed
            select (guest.Id, (since, guest.ShownVerdict!))).ToDictionary();
        _survivesZoneSince = status.Resources.Where(guest => guest.Verdict is { Zone: { Objection: null } })
            .ToDictionary(
                guest => guest.Id,
                guest => IsCurrent ? _survivesZoneSince.GetValueOrDefault(guest.Id, world.Elapsed) : world.Elapsed);
        _shownAt = world.Elapsed;
    }

    /// <summary>The guests that run on the machine, and are promised to come back after this failure.</summary>
    public List<ResourceId> Promised(Machine victim, FaultKind failure) =>
    [
        .. from guest in _protected
           where IsCurrent && world.Elapsed - guest.Value.Since >= Steady && Writes(guest.Key, victim)
           where failure != FaultKind.ZoneLoss
               || (_survivesZoneSince.TryGetValue(guest.Key, out var since) && world.Elapsed - since >= Steady)
           let losesDevice = failure == FaultKind.PowerCut && !victim.Bmc.HasOwnPower
           where !(losesDevice && guest.Value.Verdict.Gap?.Reason == Reasons.DeviceOnly)
           select guest.Key,
    ];

    public bool HaveLeft(List<ResourceId> guests, List<Machine> victims) =>
        guests.TrueForAll(id => world.Machines.Values.Except(victims).Any(machine => Writes(id, machine)));

    /// <summary>A guest may also have outlasted the failure on its own host.</summary>
    public void RequireBack(List<ResourceId> guests, Fault failure)
    {
        foreach (var id in guests)
        {
            world.Oracles.Checked();
            if (!world.Machines.Values.Any(machine => Writes(id, machine)))
                world.Oracles.Violated("L4", $"{id} was protected for a minute, and is down after: {failure}.");
        }
    }

    private static bool Writes(ResourceId id, Machine machine) =>
        machine.Guests.Values.Any(guest => guest.Id == id && guest.CanWrite);
}
