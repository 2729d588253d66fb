using AkkaHa.Core.Model;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Simulation.World;

namespace AkkaHa.Simulation.Devices;

/// <summary>
/// Guests that are started by commands, such as scripts or OCF agents. A command cannot spawn a guest paused, and
/// continues if the calling daemon dies. The next daemon aborts it before reporting that the guest does not run.
/// </summary>
internal sealed class SimulatedCommands(string kind, Machine machine, Coroutines process)
    : SimulatedDriver(kind, machine, process)
{
    // Some agents wait until the guest's service answers, and others pull an image first.
    private static readonly TimeSpan LongestCall = TimeSpan.FromSeconds(25);
    private const double ShareOfLongCalls = 0.25;

    private readonly HashSet<Guest> _ownStarts = [];

    public override bool HidesStrangers => true;

    public override Task<StartOutcome> SpawnPausedAsync(
        VmDefinition definition, Token token, CancellationToken cancellationToken = default)
    {
        if (Find(definition.Id) is { } known)
            AbortIfInherited(known);
        return base.SpawnPausedAsync(definition, token, cancellationToken);
    }

    public override Task<StartOutcome> ContinueAsync(
        ResourceId id, CancellationToken cancellationToken = default) => Process.Run(async () =>
    {
        if (Find(id) is not { } guest)
            return new StartOutcome(StartVerdict.Failed, $"{id} is not here.");
        var fails = FailsStart(id);
        var longest = Machine.Chance.Is(ShareOfLongCalls) ? LongestCall : World.Settings.GuestStartMax;
        Machine.CallStart(guest, Machine.Chance.Span(World.Settings.GuestStartMin, longest));
        while (IsAlive(guest) && guest.State == RunState.Prelaunch)
        {
            await Process.Delay(Poll);
            if (!IsAlive(guest) || !(fails || cancellationToken.IsCancellationRequested))
                continue;
            Machine.ExitGuest(guest, GuestExitReason.Killed, fails ? "its start failed" : "its start was broken off");
            cancellationToken.ThrowIfCancellationRequested();
        }

        return IsAlive(guest)
            ? Outcome(StartVerdict.Started, $"{id} runs.", guest)
            : new StartOutcome(StartVerdict.Failed, $"{id} did not start: its command reports an error.");
    });

    protected override Task<StartOutcome> Prepare(Guest guest, CancellationToken cancellationToken)
    {
        _ownStarts.Add(guest);
        return Task.FromResult(Outcome(StartVerdict.Started, $"{guest.Id} is ready to be started.", guest));
    }

    protected override async Task SettleStart(Guest guest)
    {
        while (IsAlive(guest) && guest.State == RunState.Prelaunch)
        {
            AbortIfInherited(guest);
            await Process.Delay(Poll);
        }
    }

    private void AbortIfInherited(Guest guest)
    {
        if (guest.State == RunState.Prelaunch && !_ownStarts.Contains(guest))
            Machine.ExitGuest(guest, GuestExitReason.Killed, "an earlier daemon had called its start");
    }
}
