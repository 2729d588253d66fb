using AkkaHa.Core.Model;
using AkkaHa.Devices.Host.Migration;
using AkkaHa.Devices.Hypervisors;

namespace AkkaHa.Simulation.Devices;

/// <summary>
/// Live migration as in QEMU. The guest's process copies its memory independently of the daemon, pauses at the
/// switch-over, and resumes by itself if the hand-over fails. With libvirt, the source exits at the switch-over.
/// </summary>
internal sealed partial class SimulatedVmHost : IMigrationHost, IDirectHandOver, ILiveMigration
{
    private static readonly TimeSpan Poll = TimeSpan.FromMilliseconds(50);

    // How long an arrived guest waits for a hung storage before it resumes without its ownership records.
    private static readonly TimeSpan StorageTimeout = TimeSpan.FromSeconds(20);

    /// <summary>
    /// The guests that have migrated away under this daemon and not returned. A later daemon does not know them.
    /// </summary>
    private readonly HashSet<ResourceId> _migratedAway = [];

    public ILiveMigration? Migration => World.Settings.StartsByCommand ? null : this;

    public Task<IncomingOutcome> PrepareIncomingAsync(
        VmDefinition definition, Token token, string listen, CancellationToken cancellationToken = default)
    {
        if (Migration is null)
            return Task.FromResult(new IncomingOutcome(new StartOutcome(
                StartVerdict.Failed, $"{definition.Id} cannot be received: commands do not migrate.")));
        if (!IsGateOpen)
            return Task.FromResult(new IncomingOutcome(new StartOutcome(
                StartVerdict.GateClosed, $"{definition.Id} is not received: the gate is closed.")));
        if (machine.Guests.TryGetValue(definition.Id, out var known))
            return Task.FromResult(new IncomingOutcome(new StartOutcome(
                StartVerdict.Failed, $"{definition.Id}: a process of it is there already.", Describe(known))));
        return process.Run(async () =>
        {
            var gateGeneration = _gateGeneration;
            _migratedAway.Remove(definition.Id);
            _outgoingMigrations.Forget(definition.Id);
            var guest = machine.Spawn(definition, token);
            guest.State = RunState.Incoming;
            await process.Delay(machine.Chance.Span(TimeSpan.FromMilliseconds(50), TimeSpan.FromMilliseconds(400)));
            if (!IsAlive(guest))
                return new IncomingOutcome(new StartOutcome(StartVerdict.Failed, $"{definition.Id} ended before it could receive."));
            if (!IsGateOpen || gateGeneration != _gateGeneration || cancellationToken.IsCancellationRequested)
            {
                machine.ExitGuest(guest, GuestExitReason.Killed, "it is not to be received any more");
                return new IncomingOutcome(new StartOutcome(
                    StartVerdict.GateClosed, $"{definition.Id} is not received: the gate closed meanwhile."));
            }

            // libvirt creates the process only when the source sends, so its driver reports none.
            var reported = World.Settings.SourcesEndEarly ? null : Describe(guest);
            var started = new StartOutcome(StartVerdict.Started, $"{definition.Id} waits.", reported);
            return new IncomingOutcome(started, $"{machine.Name}:{guest.ProcessId}");
        });
    }

    public Task<StartOutcome> ContinueIncomingAsync(
        VmDefinition definition, Token token, CancellationToken cancellationToken = default)
    {
        World.Oracles.StartBegins(machine, definition, token);
        if (!IsGateOpen || machine.Storage != StorageState.Hanging)
            return Task.FromResult(ResumeArrived(definition.Id));
        var arrival = process.Run(async () =>
        {
            bool MustWait() => machine.Storage == StorageState.Hanging && IsGateOpen;
            for (var waited = TimeSpan.Zero; waited < StorageTimeout && MustWait(); waited += Poll)
            {
                await process.Delay(Poll);
                cancellationToken.ThrowIfCancellationRequested();
            }

            return ResumeArrived(definition.Id);
        });
        _starting.Add(arrival);
        return arrival;
    }

    public Task<StartOutcome> ResumeAsync(VmDefinition definition, Token token, CancellationToken cancellationToken) =>
        Task.FromResult(ResumeArrived(definition.Id));

    public Task<MigrationOutcome> CopyToSwitchOverAsync(
        ResourceId id, string address, MigrationLimits limits, Action<MigrationProgress> onProgress,
        CancellationToken cancellationToken = default)
    {
        var operation = machine.Guests.GetValueOrDefault(id)?.Operation ?? Saved.Find(id)?.Operation;
        if (operation is { Rule.DelaysMove: true } busy)
            return Task.FromResult(new MigrationOutcome(MigrationStage.Failed, $"{id} must wait for {busy.Text}."));
        if (!machine.Guests.TryGetValue(id, out var guest) || guest.State != RunState.Running)
            return Task.FromResult(guest is { IsLeftPaused: true }
                ? new MigrationOutcome(MigrationStage.Failed, $"a migration by hand has left {id} paused")
                : StageOf(id));
        if (limits.Disks?.Select(disk => disk.Path).SequenceEqual(guest.Definition.Disks.Select(disk => disk.Path)) == false)
            return Task.FromResult(
                new MigrationOutcome(MigrationStage.Failed, $"{id} was started with other disks, and runs on here."));
        _outgoingMigrations.Sending(id);
        guest.Stage = MigrationStage.Copying;
        guest.SendsTo = address;
        var length = machine.Chance.Span(TimeSpan.FromSeconds(0.5), TimeSpan.FromSeconds(5));
        var fails = World.BehaviourOf(id).FailsMigration(machine.Name);
        World.Trace.Add(machine.Name.Value, $"{id} is being copied to {address}");
        _ = World.Loop.Run(() => Copy(guest, length, fails));
        var (tuner, began) = (new MigrationTuner(id, limits), World.Elapsed);
        return process.Run(async () =>
        {
            while (IsAlive(guest) && guest.Stage == MigrationStage.Copying)
            {
                if (Tune(guest, tuner, World.Elapsed - began, onProgress) is { } reason)
                {
                    AbortMigration(guest);
                    return StageOf(id) with { Detail = reason };
                }

                await process.Delay(Poll);
                if (cancellationToken.IsCancellationRequested && IsAlive(guest) && CanCancelMigration(guest))
                    AbortMigration(guest);
            }

            if (!_migratedAway.Contains(id))
                return StageOf(id);
            if (!guest.OmitsSourceLeft)
                limits.OnMigratedAway?.Invoke();
            // libvirt answers only when the source's process has exited.
            await process.Delay(SlowPhase(id, World.Settings.SlowKillMax) + Poll);
            return new MigrationOutcome(MigrationStage.AtSwitchOver, $"all of {id} has arrived at {address}");
        });
    }

    public Task<MigrationOutcome> CompleteAsync(ResourceId id, CancellationToken cancellationToken = default) =>
        process.Run(async () =>
        {
            if (!machine.Guests.TryGetValue(id, out var guest) || guest.Stage != MigrationStage.AtSwitchOver)
                return StageOf(id);
            if (!guest.IsHandingOver)
            {
                guest.IsHandingOver = true;
                var delay = machine.Chance.Span(TimeSpan.FromMilliseconds(10), TimeSpan.FromMilliseconds(300));
                World.Loop.After(delay, () => HandOver(guest));
            }

            while (IsAlive(guest) && guest.Stage == MigrationStage.AtSwitchOver)
                await process.Delay(Poll);
            return StageOf(id);
        });

    public Task<MigrationOutcome> CancelMigrationAsync(ResourceId id, CancellationToken cancellationToken = default)
    {
        if (machine.Guests.TryGetValue(id, out var guest) && CanCancelMigration(guest))
            AbortMigration(guest);
        return Task.FromResult(StageOf(id));
    }

    public Task<MigrationOutcome> MigrationAsync(ResourceId id, CancellationToken cancellationToken = default) =>
        Task.FromResult(StageOf(id));

    private static bool CanCancelMigration(Guest guest) =>
        guest.Stage is MigrationStage.Copying or MigrationStage.AtSwitchOver;

    /// <summary>A busy guest takes one pass a second. Returns the reason to abort, if there is one.</summary>
    private static string? Tune(Guest guest, MigrationTuner tuner, TimeSpan elapsed, Action<MigrationProgress> report)
    {
        if (guest.NeededDowntime is not { } needed)
            return null;
        report(tuner.Observe(new MigrationProgress(9, 1, 10) { Pass = 1 + (long)elapsed.TotalSeconds }, elapsed));
        guest.IsCopyStalled = tuner.Downtime < needed;
        return tuner.ReasonToAbort(elapsed);
    }

    private StartOutcome ResumeArrived(ResourceId id)
    {
        if (!IsGateOpen)
            return new StartOutcome(StartVerdict.GateClosed, $"{id} is not continued: the gate is closed.");
        if (!machine.Guests.TryGetValue(id, out var guest))
            return new StartOutcome(StartVerdict.Failed, $"{id} is not here.");
        if (guest.State is RunState.Arrived or RunState.Paused)
            machine.Continue(guest);
        return guest.State == RunState.Running
            ? new StartOutcome(StartVerdict.Started, $"{id} runs.", Describe(guest))
            : new StartOutcome(StartVerdict.Failed, $"{id} has not arrived.", Describe(guest));
    }

    private async Task Copy(Guest guest, TimeSpan length, bool fails)
    {
        for (var end = World.Elapsed + length; World.Elapsed < end || guest.IsCopyStalled || guest.IsHeld;)
        {
            await World.Loop.Delay(Poll);
            if (!IsAlive(guest) || guest.Stage != MigrationStage.Copying)
                return;
            if (Receiver(guest) is null)
            {
                AbortMigration(guest);
                return;
            }
        }

        if (fails)
        {
            AbortMigration(guest);
            return;
        }

        if (World.Settings.SourcesEndEarly)
        {
            ExitAtSwitchOver(guest);
            return;
        }

        guest.Stage = MigrationStage.AtSwitchOver;
        guest.State = RunState.Paused;
        World.Trace.Add(machine.Name.Value, $"{guest.Id} stands still at the switch-over");
    }

    private void ExitAtSwitchOver(Guest guest)
    {
        var receiver = Receiver(guest);
        receiver?.State = RunState.Arrived;
        if (receiver is null || machine.HandOversBreak)
        {
            AbortMigration(guest);
            return;
        }

        // Only the daemon that began the migration learns that the guest has migrated away.
        var isWatched = machine.Daemon?.VmHost == this;
        if (isWatched)
            _migratedAway.Add(guest.Id);
        var reason = isWatched ? GuestExitReason.MigratedAway : GuestExitReason.Crashed;
        machine.ExitGuest(guest, reason, $"all of it is on {guest.SendsTo}");
    }

    private void HandOver(Guest guest)
    {
        if (IsAlive(guest) && guest.IsHeld)
        {
            World.Loop.After(Poll, () => HandOver(guest));
            return;
        }

        guest.IsHandingOver = false;
        if (!IsAlive(guest) || guest.Stage != MigrationStage.AtSwitchOver)
            return;
        // The final state may arrive although the source gets no acknowledgement.
        var receiver = Receiver(guest) ?? (machine.Chance.Is(0.3) ? Receiver(guest, mustBeReachable: false) : null);
        var isAcknowledged = !machine.HandOversBreak && Receiver(guest) is not null;
        receiver?.State = RunState.Arrived;
        if (receiver is null || !isAcknowledged)
        {
            AbortMigration(guest);
            return;
        }

        guest.Stage = MigrationStage.Completed;
        guest.State = RunState.Stopped;
        World.Trace.Add(machine.Name.Value, $"{guest.Id} is handed over to {guest.SendsTo}");
    }

    /// <summary>The copy that waits on the target. By default, the target must be reachable.</summary>
    private Guest? Receiver(Guest guest, bool mustBeReachable = true)
    {
        var parts = guest.SendsTo!.Split(':');
        var other = World.Machine(new NodeName(parts[0]));
        if (mustBeReachable && (!other.IsOn || World.Links.IsCut(machine.Name, other.Name) || World.Links.IsCut(other.Name, machine.Name)))
            return null;
        return other.Guests.TryGetValue(guest.Id, out var copy) && copy.State == RunState.Incoming
            && copy.ProcessId.ToString(System.Globalization.CultureInfo.InvariantCulture) == parts[1] ? copy : null;
    }

    private void AbortMigration(Guest guest)
    {
        var wasPaused = guest.State != RunState.Running;
        guest.Stage = MigrationStage.Failed;
        World.Trace.Add(machine.Name.Value, $"the migration of {guest.Id} failed");
        if (wasPaused)
            machine.Continue(guest);
    }

    private MigrationOutcome StageOf(ResourceId id)
    {
        var stage = machine.Guests.TryGetValue(id, out var guest) ? guest.Stage
            : _migratedAway.Contains(id) ? MigrationStage.Completed
            : Saved.Find(id) is not null ? MigrationStage.None
            : MigrationStage.Unknown;
        return _outgoingMigrations.Note(id, new MigrationOutcome(stage, $"the migration of {id} is {stage}"));
    }
}
