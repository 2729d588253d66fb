using AkkaHa.Core.Model;
using AkkaHa.Devices.Host.Migration;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Simulation.World;

namespace AkkaHa.Simulation.Devices;

/// <summary>
/// Guests that are spawned paused, and migrate as in QEMU. The guest's process copies its memory independently of the
/// daemon, pauses at the switch-over, and resumes by itself if the hand-over fails. With libvirt, the source exits at
/// the switch-over.
/// </summary>
internal sealed class SimulatedQemu(string kind, Machine machine, Coroutines process)
    : SimulatedDriver(kind, machine, process), ILiveMigration
{
    /// <summary>
    /// The guests that have migrated away under this daemon and not returned. A later daemon does not know them.
    /// </summary>
    private readonly HashSet<ResourceId> _migratedAway = [];

    public override Task<StartOutcome> ContinueAsync(ResourceId id, CancellationToken cancellationToken = default)
    {
        var guest = Find(id);
        if (guest is { State: RunState.Prelaunch or RunState.Arrived or RunState.Paused })
            Machine.Continue(guest);
        return Task.FromResult(guest is { State: RunState.Running }
            ? Outcome(StartVerdict.Started, $"{id} runs.", guest)
            : Outcome(StartVerdict.Failed, $"{id} is not here, or has not arrived.", guest));
    }

    public Task<IncomingOutcome> PrepareIncomingAsync(
        VmDefinition definition, Token token, string listen, CancellationToken cancellationToken = default) =>
        Process.Run<IncomingOutcome>(async () =>
        {
            var id = definition.Id;
            if (Find(id) is { } known)
                return new(Outcome(StartVerdict.Failed, $"{id}: a process of it is there already.", known));
            _migratedAway.Remove(id);
            var guest = Machine.Spawn(definition, token);
            guest.State = RunState.Incoming;
            await Process.Delay(Machine.Chance.Span(TimeSpan.FromMilliseconds(50), TimeSpan.FromMilliseconds(400)));
            if (!IsAlive(guest))
                return new(new StartOutcome(StartVerdict.Failed, $"{id} ended before it could receive."));
            KillIfCancelled(guest, cancellationToken);
            // libvirt creates the process only when the source sends, so its driver reports none.
            var started = Outcome(StartVerdict.Started, $"{id} waits.", World.Settings.SourcesEndEarly ? null : guest);
            return new(started, $"{Machine.Name}:{guest.ProcessId}");
        });

    public Task<MigrationOutcome> CopyToSwitchOverAsync(
        ResourceId id, string address, MigrationLimits limits, Action<MigrationProgress> onProgress,
        CancellationToken cancellationToken = default)
    {
        var operation = Machine.Guests.GetValueOrDefault(id)?.Operation ?? Saved.Find(id)?.Operation;
        if (operation is { Rule.DelaysMove: true } busy)
            return Task.FromResult(new MigrationOutcome(MigrationStage.Failed, $"{id} must wait for {busy.Text}."));
        if (!Machine.Guests.TryGetValue(id, out var guest) || guest.State != RunState.Running)
            return Task.FromResult(guest is { IsLeftPaused: true }
                ? new MigrationOutcome(MigrationStage.Failed, $"a migration by hand has left {id} paused")
                : StageOf(id));
        if (limits.Disks?.Select(disk => disk.Path).SequenceEqual(guest.Definition.Disks.Select(disk => disk.Path)) == false)
            return Task.FromResult(
                new MigrationOutcome(MigrationStage.Failed, $"{id} was started with other disks, and runs on here."));
        guest.Stage = MigrationStage.Copying;
        guest.SendsTo = address;
        var length = Machine.Chance.Span(TimeSpan.FromSeconds(0.5), TimeSpan.FromSeconds(5));
        var fails = World.BehaviourOf(id).FailsMigration(Machine.Name);
        World.Trace.Add(Machine.Name.Value, $"{id} is being copied to {address}");
        _ = World.Loop.Run(() => Copy(guest, length, fails));
        var (tuner, began) = (new MigrationTuner(id, limits), World.Elapsed);
        return Process.Run(async () =>
        {
            while (IsAlive(guest) && guest.Stage == MigrationStage.Copying)
            {
                if (Tune(guest, tuner, World.Elapsed - began, onProgress) is { } reason)
                {
                    AbortMigration(guest);
                    return StageOf(id) with { Detail = reason };
                }

                await Process.Delay(Poll);
                if (cancellationToken.IsCancellationRequested && IsAlive(guest) && CanCancelMigration(guest))
                    AbortMigration(guest);
            }

            if (!_migratedAway.Contains(id))
                return StageOf(id);
            if (!guest.OmitsSourceLeft)
                limits.OnMigratedAway?.Invoke();
            // libvirt answers only when the source's process has exited.
            await Process.Delay(SlowPhase(id, World.Settings.SlowKillMax) + Poll);
            return new MigrationOutcome(MigrationStage.AtSwitchOver, $"all of {id} has arrived at {address}");
        });
    }

    public Task<MigrationOutcome> CompleteAsync(ResourceId id, CancellationToken cancellationToken = default) =>
        Process.Run(async () =>
        {
            if (!Machine.Guests.TryGetValue(id, out var guest) || guest.Stage != MigrationStage.AtSwitchOver)
                return StageOf(id);
            if (!guest.IsHandingOver)
            {
                guest.IsHandingOver = true;
                var delay = Machine.Chance.Span(TimeSpan.FromMilliseconds(10), TimeSpan.FromMilliseconds(300));
                World.Loop.After(delay, () => HandOver(guest));
            }

            while (IsAlive(guest) && guest.Stage == MigrationStage.AtSwitchOver)
                await Process.Delay(Poll);
            return StageOf(id);
        });

    public Task<MigrationOutcome> CancelMigrationAsync(ResourceId id, CancellationToken cancellationToken = default)
    {
        if (Machine.Guests.TryGetValue(id, out var guest) && CanCancelMigration(guest))
            AbortMigration(guest);
        return Task.FromResult(StageOf(id));
    }

    public Task<MigrationOutcome> MigrationAsync(ResourceId id, CancellationToken cancellationToken = default) =>
        Task.FromResult(StageOf(id));

    protected override async Task<StartOutcome> Prepare(Guest guest, CancellationToken cancellationToken)
    {
        _migratedAway.Remove(guest.Id);
        await Process.Delay(Machine.Chance.Span(World.Settings.GuestStartMin, World.Settings.GuestStartMax));
        var ready = World.Elapsed + SlowPhase(guest.Id, World.Settings.SlowStartMax);
        while (World.Elapsed < ready && IsAlive(guest) && !cancellationToken.IsCancellationRequested)
            await Process.Delay(Poll * 5);
        if (!IsAlive(guest) || guest.IsExiting)
            return Outcome(StartVerdict.Failed, $"{guest.Id} ended before it ran.", guest);
        KillIfCancelled(guest, cancellationToken);
        if (!FailsStart(guest.Id))
            return Outcome(StartVerdict.Started, $"{guest.Id} is paused.", guest);
        Machine.ExitGuest(guest, GuestExitReason.Killed, "its start failed");
        return new StartOutcome(StartVerdict.Failed, $"{guest.Id} did not start: the hypervisor reports an error.");
    }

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

    private void KillIfCancelled(Guest guest, CancellationToken cancellationToken)
    {
        if (cancellationToken.IsCancellationRequested)
            Machine.ExitGuest(guest, GuestExitReason.Killed, "its start was cancelled");
        cancellationToken.ThrowIfCancellationRequested();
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
        World.Trace.Add(Machine.Name.Value, $"{guest.Id} stands still at the switch-over");
    }

    private void ExitAtSwitchOver(Guest guest)
    {
        var receiver = Receiver(guest);
        receiver?.State = RunState.Arrived;
        if (receiver is null || Machine.HandOversBreak)
        {
            AbortMigration(guest);
            return;
        }

        // Only the daemon that began the migration learns that the guest has migrated away.
        var isWatched = Machine.Daemon?.Driver == this;
        if (isWatched)
            _migratedAway.Add(guest.Id);
        var reason = isWatched ? GuestExitReason.MigratedAway : GuestExitReason.Crashed;
        Machine.ExitGuest(guest, reason, $"all of it is on {guest.SendsTo}");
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
        var receiver = Receiver(guest) ?? (Machine.Chance.Is(0.3) ? Receiver(guest, mustBeReachable: false) : null);
        var isAcknowledged = !Machine.HandOversBreak && Receiver(guest) is not null;
        receiver?.State = RunState.Arrived;
        if (receiver is null || !isAcknowledged)
        {
            AbortMigration(guest);
            return;
        }

        guest.Stage = MigrationStage.Completed;
        guest.State = RunState.Stopped;
        World.Trace.Add(Machine.Name.Value, $"{guest.Id} is handed over to {guest.SendsTo}");
    }

    /// <summary>The copy that waits on the target. By default, the target must be reachable.</summary>
    private Guest? Receiver(Guest guest, bool mustBeReachable = true)
    {
        var parts = guest.SendsTo!.Split(':');
        var other = World.Machine(new NodeName(parts[0]));
        var isCut = World.Links.IsCut(Machine.Name, other.Name) || World.Links.IsCut(other.Name, Machine.Name);
        if (mustBeReachable && (!other.IsOn || isCut))
            return null;
        return other.Guests.TryGetValue(guest.Id, out var copy) && copy.State == RunState.Incoming
            && copy.ProcessId.ToString(System.Globalization.CultureInfo.InvariantCulture) == parts[1] ? copy : null;
    }

    private void AbortMigration(Guest guest)
    {
        var wasPaused = guest.State != RunState.Running;
        guest.Stage = MigrationStage.Failed;
        World.Trace.Add(Machine.Name.Value, $"the migration of {guest.Id} failed");
        if (wasPaused)
            Machine.Continue(guest);
    }

    private MigrationOutcome StageOf(ResourceId id)
    {
        var stage = Machine.Guests.TryGetValue(id, out var guest) ? guest.Stage
            : _migratedAway.Contains(id) ? MigrationStage.Completed
            : Saved.Find(id) is not null ? MigrationStage.None
            : MigrationStage.Unknown;
        return new MigrationOutcome(stage, $"the migration of {id} is {stage}");
    }
}
