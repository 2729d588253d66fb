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

    private readonly HashSet<Guest> _ownStarts = [];

    private async Task<StartOutcome> StartByCommand(VmDefinition definition, Token token, CancellationToken cancellationToken)
    {
        var fails = FailsStart(definition.Id);
        var guest = machine.Spawn(definition, token);
        _ownStarts.Add(guest);
        var longest = machine.Chance.Is(ShareOfLongCalls) ? LongestCall : World.Settings.GuestStartMax;
        machine.CallStart(guest, machine.Chance.Span(World.Settings.GuestStartMin, longest));
        while (IsAlive(guest) && guest.State == RunState.Prelaunch)
        {
            await process.Delay(Poll);
            if (!IsAlive(guest) || !(fails || cancellationToken.IsCancellationRequested))
                continue;
            machine.ExitGuest(guest, GuestExitReason.Killed, fails ? "its start failed" : "its start was broken off");
            cancellationToken.ThrowIfCancellationRequested();
        }

        return IsAlive(guest)
            ? new StartOutcome(StartVerdict.Started, $"{definition.Id} runs.", Describe(guest))
            : new StartOutcome(StartVerdict.Failed, $"{definition.Id} did not start: its command reports an error.");
    }

    /// <summary>Aborts a start that an earlier daemon began, or waits for one that this daemon began.</summary>
    private async Task SettleStart(Guest guest)
    {
        while (IsAlive(guest) && guest.State == RunState.Prelaunch)
        {
            if (!_ownStarts.Contains(guest))
                machine.ExitGuest(guest, GuestExitReason.Killed, "an earlier daemon had called its start");
            await process.Delay(Poll);
        }
    }
}
