using AkkaHa.Core.Model;
using AkkaHa.Devices.Hypervisors;

namespace AkkaHa.Simulation.Devices;

/// <summary>
/// Guests that are started by commands, such as scripts or OCF agents. A command cannot spawn a guest paused, and
/// continues if the calling daemon dies. The next daemon aborts it before reporting that the guest does not run.
/// </summary>
internal sealed partial class SimulatedVmHost
{
    // Some agents wait until the guest's service answers, and others pull an image first.
    private static readonly TimeSpan LongestCall = TimeSpan.FromSeconds(25);
    private const double ShareOfLongCalls = 0.25;

    private readonly HashSet<Guest> _calledHere = [];

    private async Task<StartOutcome> StartByCommand(VmDefinition definition, Token token, CancellationToken cancellationToken)
    {
        var fails = FailsStart(definition.Id);
        var guest = machine.Spawn(definition, token);
        _calledHere.Add(guest);
        var longest = machine.Chance.Is(ShareOfLongCalls) ? LongestCall : World.Settings.GuestStartMax;
        machine.CallStart(guest, machine.Chance.Span(World.Settings.GuestStartMin, longest));
        while (IsStill(guest) && guest.State == RunState.Prelaunch)
        {
            await process.Delay(Poll);
            if (!IsStill(guest) || !(fails || cancellationToken.IsCancellationRequested))
                continue;
            machine.EndGuest(guest, GuestExitReason.Killed, fails ? "its start failed" : "its start was broken off");
            cancellationToken.ThrowIfCancellationRequested();
        }

        return IsStill(guest)
            ? new StartOutcome(StartVerdict.Started, $"{definition.Id} runs.", Seen(guest))
            : new StartOutcome(StartVerdict.Failed, $"{definition.Id} did not start: its command reports an error.");
    }

    /// <summary>Aborts a start that an earlier daemon began, or waits for one that this daemon began.</summary>
    private async Task SettleStart(Guest guest)
    {
        while (IsStill(guest) && guest.State == RunState.Prelaunch)
        {
            if (!_calledHere.Contains(guest))
                machine.EndGuest(guest, GuestExitReason.Killed, "an earlier daemon had called its start");
            await process.Delay(Poll);
        }
    }
}
