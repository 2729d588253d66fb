using AkkaHa.Core.Model;
using AkkaHa.Devices.Hypervisors;

namespace AkkaHa.Simulation.Devices;

/// <summary>
/// Live migration, as QEMU does it: the guest's process copies by itself, whatever becomes of the daemon; it stands still at the switch-over;
/// when handing over fails it runs on by itself. Where libvirt does it, the source's process ends at the switch-over already.
/// </summary>
internal sealed partial class SimulatedVmHost : IMigrationHost, IDirectHandOver, ILiveMigration
{
    private static readonly TimeSpan Poll = TimeSpan.FromMilliseconds(50);

    // A guest that has arrived waits so long for a storage that hangs, and then goes on without its owner records.
    private static readonly TimeSpan StoragePatience = TimeSpan.FromSeconds(20);

    /// <summary>The guests that have left in this daemon's time and were not back since; a later one knows nothing of them.</summary>
    private readonly HashSet<ResourceId> _departed = [];

    public ILiveMigration? Migration => World.Settings.StartsByCommand ? null : this;

    public Task<IncomingOutcome> PrepareIncomingAsync(VmDefinition definition, Token token, string listen, CancellationToken cancellationToken = default)
    {
        if (Migration is null)
            return Task.FromResult(new IncomingOutcome(new StartOutcome(StartVerdict.Failed, $"{definition.Id} cannot be received: commands do not migrate.")));
        if (!IsGateOpen)
            return Task.FromResult(new IncomingOutcome(new StartOutcome(StartVerdict.GateClosed, $"{definition.Id} is not received: the gate is closed.")));
        if (machine.Guests.TryGetValue(definition.Id, out var known))
            return Task.FromResult(new IncomingOutcome(new StartOutcome(StartVerdict.Failed, $"{definition.Id}: a process of it is there already.", Seen(known))));
        return process.Run(async () =>
        {
            var opening = _opening;
            _departed.Remove(definition.Id);
            _departures.Forget(definition.Id);
            var guest = machine.Spawn(definition, token);
            guest.State = RunState.Incoming;
            await process.Delay(machine.Chance.Span(TimeSpan.FromMilliseconds(50), TimeSpan.FromMilliseconds(400)));
            if (!IsStill(guest))
                return new IncomingOutcome(new StartOutcome(StartVerdict.Failed, $"{definition.Id} ended before it could receive."));
            if (!IsGateOpen || opening != _opening || cancellationToken.IsCancellationRequested)
            {
                machine.EndGuest(guest, GuestExitReason.Killed, "it is not to be received any more");
                return new IncomingOutcome(new StartOutcome(StartVerdict.GateClosed, $"{definition.Id} is not received: the gate closed meanwhile."));
            }

            // Libvirt makes the process only when the source sends, so its driver names none.
            return new IncomingOutcome(new StartOutcome(StartVerdict.Started, $"{definition.Id} waits.", World.Settings.SourcesEndEarly ? null : Seen(guest)), $"{machine.Name}:{guest.ProcessId}");
        });
    }

    public Task<StartOutcome> ContinueIncomingAsync(VmDefinition definition, Token token, CancellationToken cancellationToken = default)
    {
        World.Oracles.StartBegins(machine, definition, token);
        if (!IsGateOpen || machine.Storage != StorageState.Hanging)
            return Task.FromResult(LetArrivedRun(definition.Id));
        var arrival = process.Run(async () =>
        {
            for (var waited = TimeSpan.Zero; waited < StoragePatience && machine.Storage == StorageState.Hanging && IsGateOpen; waited += Poll)
            {
                await process.Delay(Poll);
                cancellationToken.ThrowIfCancellationRequested();
            }

            return LetArrivedRun(definition.Id);
        });
        _starting.Add(arrival);
        return arrival;
    }

    public Task<StartOutcome> ResumeAsync(VmDefinition definition, Token token, CancellationToken cancellationToken) =>
        Task.FromResult(LetArrivedRun(definition.Id));

    public Task<MigrationOutcome> CopyToSwitchOverAsync(
        ResourceId id, string address, MigrationLimits limits, Action<MigrationProgress> onProgress, CancellationToken cancellationToken = default)
    {
        if (!machine.Guests.TryGetValue(id, out var guest) || guest.State != RunState.Running)
            return Task.FromResult(guest is { IsLeftPaused: true } ? new MigrationOutcome(MigrationStage.Failed, $"a migration by hand has left {id} paused") : StageOf(id));
        if (limits.Disks?.Select(disk => disk.Path).SequenceEqual(guest.Definition.Disks.Select(disk => disk.Path)) == false)
            return Task.FromResult(new MigrationOutcome(MigrationStage.Failed, $"{id} was started with other disks, and runs on here."));
        _departures.Sending(id);
        guest.Stage = MigrationStage.Copying;
        guest.SendsTo = address;
        var length = machine.Chance.Span(TimeSpan.FromSeconds(0.5), TimeSpan.FromSeconds(5));
        var fails = World.BehaviourOf(id).FailsMigration(machine.Name);
        World.Trace.Add(machine.Name.Value, $"{id} is being copied to {address}");
        _ = World.Loop.Run(() => Copy(guest, length, fails));
        var (tuner, began) = (new MigrationTuner(id, limits), World.Elapsed);
        return process.Run(async () =>
        {
            while (IsStill(guest) && guest.Stage == MigrationStage.Copying)
            {
                if (Tune(guest, tuner, World.Elapsed - began, onProgress) is { } reason)
                {
                    RunOn(guest);
                    return StageOf(id) with { Detail = reason };
                }

                await process.Delay(Poll);
                if (cancellationToken.IsCancellationRequested && IsStill(guest) && guest.Stage is MigrationStage.Copying or MigrationStage.AtSwitchOver)
                    RunOn(guest);
            }

            if (!_departed.Contains(id))
                return StageOf(id);
            if (!guest.IsHandOverUntold)
                limits.OnLeft?.Invoke();
            // libvirt answers only when the source's process has exited.
            await process.Delay(SlowPhase(id, World.Settings.SlowKillMax) + Poll);
            return new MigrationOutcome(MigrationStage.AtSwitchOver, $"all of {id} has arrived at {address}");
        });
    }

    public Task<MigrationOutcome> CompleteAsync(ResourceId id, CancellationToken cancellationToken = default) => process.Run(async () =>
    {
        if (!machine.Guests.TryGetValue(id, out var guest) || guest.Stage != MigrationStage.AtSwitchOver)
            return StageOf(id);
        if (!guest.IsHandingOver)
        {
            guest.IsHandingOver = true;
            World.Loop.After(machine.Chance.Span(TimeSpan.FromMilliseconds(10), TimeSpan.FromMilliseconds(300)), () => HandOver(guest));
        }

        while (IsStill(guest) && guest.Stage == MigrationStage.AtSwitchOver)
            await process.Delay(Poll);
        return StageOf(id);
    });

    public Task<MigrationOutcome> CancelMigrationAsync(ResourceId id, CancellationToken cancellationToken = default)
    {
        if (machine.Guests.TryGetValue(id, out var guest) && guest.Stage is MigrationStage.Copying or MigrationStage.AtSwitchOver)
            RunOn(guest!);
        return Task.FromResult(StageOf(id));
    }

    public Task<MigrationOutcome> MigrationAsync(ResourceId id, CancellationToken cancellationToken = default) => Task.FromResult(StageOf(id));

    /// <summary>A busy guest takes one pass a second. Returns the reason to give up, if there is one.</summary>
    private static string? Tune(Guest guest, MigrationTuner tuner, TimeSpan elapsed, Action<MigrationProgress> report)
    {
        if (guest.NeededDowntime is not { } needed)
            return null;
        report(tuner.Observe(new MigrationProgress(9, 1, 10) { Pass = 1 + (long)elapsed.TotalSeconds }, elapsed));
        guest.IsCopyHeldUp = tuner.Downtime < needed;
        return tuner.ReasonToGiveUp(elapsed);
    }

    private StartOutcome LetArrivedRun(ResourceId id)
    {
        if (!IsGateOpen)
            return new StartOutcome(StartVerdict.GateClosed, $"{id} is not continued: the gate is closed.");
        if (!machine.Guests.TryGetValue(id, out var guest))
            return new StartOutcome(StartVerdict.Failed, $"{id} is not here.");
        if (guest.State is RunState.Arrived or RunState.Paused)
            machine.Continue(guest);
        return guest.State == RunState.Running
            ? new StartOutcome(StartVerdict.Started, $"{id} runs.", Seen(guest))
            : new StartOutcome(StartVerdict.Failed, $"{id} has not arrived.", Seen(guest));
    }

    private async Task Copy(Guest guest, TimeSpan length, bool fails)
    {
        for (var end = World.Elapsed + length; World.Elapsed < end || guest.IsCopyHeldUp;)
        {
            await World.Loop.Delay(Poll);
            if (!IsStill(guest) || guest.Stage != MigrationStage.Copying)
                return;
            if (Receiver(guest) is null)
            {
                RunOn(guest);
                return;
            }
        }

        if (fails)
        {
            RunOn(guest);
            return;
        }

        if (World.Settings.SourcesEndEarly)
        {
            LeaveAtOnce(guest);
            return;
        }

        guest.Stage = MigrationStage.AtSwitchOver;
        guest.State = RunState.Paused;
        World.Trace.Add(machine.Name.Value, $"{guest.Id} stands still at the switch-over");
    }

    private void LeaveAtOnce(Guest guest)
    {
        var receiver = Receiver(guest);
        receiver?.State = RunState.Arrived;
        if (receiver is null || machine.HandOversBreak)
        {
            RunOn(guest);
            return;
        }

        // Only the daemon that has sent it learns that it has left.
        var isWatched = machine.Daemon?.VmHost == this;
        if (isWatched)
            _departed.Add(guest.Id);
        machine.EndGuest(guest, isWatched ? GuestExitReason.MigratedAway : GuestExitReason.Crashed, $"all of it is on {guest.SendsTo}");
    }

    private void HandOver(Guest guest)
    {
        guest.IsHandingOver = false;
        if (!IsStill(guest) || guest.Stage != MigrationStage.AtSwitchOver)
            return;
        // The last state may arrive although the source never hears of it.
        var receiver = Receiver(guest) ?? (machine.Chance.Is(0.3) ? Receiver(guest, isReached: false) : null);
        var isHeard = !machine.HandOversBreak && Receiver(guest) is not null;
        receiver?.State = RunState.Arrived;
        if (receiver is null || !isHeard)
        {
            RunOn(guest);
            return;
        }

        guest.Stage = MigrationStage.Completed;
        guest.State = RunState.Stopped;
        World.Trace.Add(machine.Name.Value, $"{guest.Id} is handed over to {guest.SendsTo}");
    }

    /// <summary>The copy that waits at the other end, as long as it can be reached.</summary>
    private Guest? Receiver(Guest guest, bool isReached = true)
    {
        var parts = guest.SendsTo!.Split(':');
        var other = World.Machine(new NodeName(parts[0]));
        if (isReached && (!other.IsOn || World.Links.IsCut(machine.Name, other.Name) || World.Links.IsCut(other.Name, machine.Name)))
            return null;
        return other.Guests.TryGetValue(guest.Id, out var copy) && copy.State == RunState.Incoming
            && copy.ProcessId.ToString(System.Globalization.CultureInfo.InvariantCulture) == parts[1] ? copy : null;
    }

    private void RunOn(Guest guest)
    {
        var stoodStill = guest.State != RunState.Running;
        guest.Stage = MigrationStage.Failed;
        World.Trace.Add(machine.Name.Value, $"the migration of {guest.Id} failed");
        if (stoodStill)
            machine.Continue(guest);
    }

    private MigrationOutcome StageOf(ResourceId id)
    {
        var stage = machine.Guests.TryGetValue(id, out var guest) ? guest.Stage : _departed.Contains(id) ? MigrationStage.Completed : MigrationStage.Unknown;
        return _departures.Note(id, new MigrationOutcome(stage, $"the migration of {id} is {stage}"));
    }
}
