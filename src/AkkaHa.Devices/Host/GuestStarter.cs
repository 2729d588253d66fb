using AkkaHa.Core.Model;
using AkkaHa.Devices.Fencing;
using AkkaHa.Devices.Host.Hypervisors;
using AkkaHa.Devices.Host.Rehearsals;
using AkkaHa.Devices.Host.Unmanaged;
using AkkaHa.Devices.Host.Volumes;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Storage;

namespace AkkaHa.Devices.Host;

/// <summary>Starts and receives guests: takes their owner records, then spawns them under the gate's lock.</summary>
internal sealed class GuestStarter(
    IHypervisor hypervisor,
    HostGate gate,
    GuestCatalog catalog,
    GuestLister lister,
    ForeignDiskCheck disks,
    Departures outgoing,
    IDiskOwnership? ownership,
    SharedVolumes? volumes)
{
    private readonly Dictionary<ResourceId, Task<StartOutcome>> _spawns = [];

    public RehearsalHost? Rehearsals { get; set; }

    public Unfencing? Unfencing { get; set; }

    public bool IsSpawning(ResourceId id) => gate.Read(() => _spawns.GetValueOrDefault(id) is { IsCompleted: false });

    // Another driver would build a different machine from the summary.
    public bool LacksDriverOf(VmDefinition guest) =>
        guest.Driver is { } driver && DriverSet.Members(hypervisor).All(member => member.Kind != driver.Name);

    public async Task<StartOutcome> StartAsync(VmDefinition definition, Token token, CancellationToken cancellationToken)
    {
        if (LacksDriverOf(definition))
            return DriverSet.Missing(definition);
        Recognize(definition);
        using var admission = gate.Admit(cancellationToken);
        if (admission is null)
            return new StartOutcome(
                StartVerdict.GateClosed, $"{definition.Id} was not started: this node's start gate is closed.");
        outgoing.Forget(definition.Id);
        try
        {
            await EndRehearsalAsync(definition, admission).ConfigureAwait(false);
            if (await NotOwnedAsync(definition, token, arrives: false, admission.Abort).ConfigureAwait(false)
                is { } refused)
                return refused with { Guest = await FindLiveAsync(definition.Id).ConfigureAwait(false) };
            return await WithVolumesAsync(
                definition, token, SpawnAsync, outcome => outcome, outcome => outcome, admission.Abort)
                .ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (admission.Closed.IsCancellationRequested)
        {
            return ClosedMeanwhile(definition.Id);
        }

        async Task<StartOutcome> SpawnAsync()
        {
            catalog.NoteWriter(definition);
            var spawning = gate.Begin(
                admission, abort => _spawns[definition.Id] = hypervisor.SpawnPausedAsync(definition, token, abort));
            if (spawning is null)
                return ClosedMeanwhile(definition.Id);
            var spawned = await spawning.ConfigureAwait(false);
            // Again, because a scan in between may have found no process and treated the guest as exited.
            catalog.NoteWriter(definition);
            // A guest that the hypervisor created after an earlier attempt was aborted also waits to be resumed.
            var isWaiting = spawned is { Verdict: StartVerdict.Started }
                or { Verdict: StartVerdict.AlreadyRunning, Guest.State: RunState.Prelaunch };
            return isWaiting
                ? await disks.WithOwnDisksAsync(
                        definition, spawned, () => ResumeAsync(definition.Id, admission, spawned, cancellationToken))
                    .ConfigureAwait(false)
                : spawned;
        }
    }

    public async Task<IncomingOutcome> PrepareIncomingAsync(
        VmDefinition definition, Token token, string listen, CancellationToken cancellationToken)
    {
        if (LacksDriverOf(definition))
            return new IncomingOutcome(DriverSet.Missing(definition));
        Recognize(definition);
        if (lister.Migration is not { } migration)
            return new IncomingOutcome(new StartOutcome(
                StartVerdict.Failed,
                $"{definition.Id} cannot be received: "
                + $"the hypervisor '{hypervisor.Kind}' does not support migration."));
        using var admission = gate.Admit(cancellationToken);
        var closed = new IncomingOutcome(new StartOutcome(
            StartVerdict.GateClosed, $"{definition.Id} cannot be received: this node's start gate is closed."));
        if (admission is null)
            return closed;
        try
        {
            await EndRehearsalAsync(definition, admission).ConfigureAwait(false);
            if (ownership is not null
                && await ownership.WrongDiskAsync(definition, catalog.IsCurrent, admission.Abort).ConfigureAwait(false)
                    is { } wrong)
                return new IncomingOutcome(
                    new StartOutcome(StartVerdict.NotOwned, $"{definition.Id} cannot be received: {wrong}"));
            var incoming = await WithVolumesAsync(
                definition,
                token,
                () => gate.Begin(admission, abort => migration.PrepareIncomingAsync(definition, token, listen, abort))
                    ?? Task.FromResult(closed),
                refusal => new IncomingOutcome(refusal),
                outcome => outcome.Outcome,
                admission.Abort).ConfigureAwait(false);
            if (incoming.Address is null || gate.IsOpenSince(admission.Closed))
                return incoming;
        }
        catch (OperationCanceledException) when (admission.Closed.IsCancellationRequested)
        {
            // The driver has killed it; this is reported below.
        }
        await hypervisor.KillAsync(definition.Id, CancellationToken.None).ConfigureAwait(false);
        return new IncomingOutcome(ClosedMeanwhile(definition.Id));
    }

    /// <summary>Resumes a guest that has arrived. Without a token, its owner records are left for later.</summary>
    public async Task<StartOutcome> ContinueIncomingAsync(
        VmDefinition definition, Token? token, CancellationToken cancellationToken)
    {
        var id = definition.Id;
        using var admission = gate.Admit(cancellationToken);
        if (admission is null)
            return new StartOutcome(
                StartVerdict.GateClosed, $"{id} was not resumed: this node's start gate is closed.");
        try
        {
            if (token is { } ordered
                && await NotOwnedAsync(definition, ordered, arrives: true, admission.Abort).ConfigureAwait(false)
                    is { } refused)
                return await KillCopyAsync(definition, refused).ConfigureAwait(false);
            // A stop may have been ordered while the storage hung.
            cancellationToken.ThrowIfCancellationRequested();
            catalog.NoteWriter(definition);
            return gate.Begin(admission, _ => hypervisor.ContinueAsync(id, cancellationToken)) is { } running
                ? await running.ConfigureAwait(false)
                : ClosedMeanwhile(id);
        }
        catch (OperationCanceledException) when (admission.Closed.IsCancellationRequested)
        {
            return ClosedMeanwhile(id);
        }
    }

    /// <summary>
    /// Prepares the disks for a start that the guard has permitted. Returns why that failed, if it did.
    /// </summary>
    public async Task<string?> PreparePermittedAsync(ResourceId id, CancellationToken cancellationToken)
    {
        if (IsSpawning(id))
            return null;
        var fenced = await FencedAsync(orderIndex: 0, cancellationToken).ConfigureAwait(false);
        return fenced is not null || volumes is null
            ? fenced
            : await volumes.ActivatePermittedAsync(id, cancellationToken).ConfigureAwait(false);
    }

    private Task<string?> FencedAsync(long orderIndex, CancellationToken cancellationToken) =>
        Unfencing?.RefusalAsync(orderIndex, cancellationToken) ?? Task.FromResult<string?>(null);

    private Task EndRehearsalAsync(VmDefinition guest, HostGate.Admission admission) =>
        Rehearsals?.YieldAsync(guest.Id, admission.Abort) ?? Task.CompletedTask;

    // Such a guest runs under its own name, so the driver and the watchdog must know its UUID before it has a process.
    private void Recognize(VmDefinition guest)
    {
        if (guest.Driver is { IsFollowed: true })
            catalog.RegisterUnknown(guest);
    }

    /// <summary>Activates a guest's volumes and creates its instance. The volumes are released if that fails.</summary>
    private async Task<T> WithVolumesAsync<T>(
        VmDefinition definition, Token token, Func<Task<T>> create, Func<StartOutcome, T> refuse,
        Func<T, StartOutcome> outcomeOf, CancellationToken cancellationToken)
    {
        if (await FencedAsync(token.Index, cancellationToken).ConfigureAwait(false) is { } fenced)
            return refuse(new StartOutcome(StartVerdict.Failed, $"{definition.Id} was not started: {fenced}."));
        if (volumes is null)
            return await create().ConfigureAwait(false);
        var mayLive = false;
        try
        {
            if (await volumes.ActivateAsync(definition, cancellationToken).ConfigureAwait(false) is { } missing)
                return refuse(new StartOutcome(StartVerdict.DiskMissing, $"{definition.Id} was not started: {missing}"));
            var created = await create().ConfigureAwait(false);
            mayLive = outcomeOf(created) is { Runs: true } or { Guest: not null };
            return created;
        }
        finally
        {
            // Not awaited: a release must delay nothing, least of all a closing gate.
            _ = volumes.StartedAsync(definition.Id, mayLive);
        }
    }

    private async Task<StartOutcome?> NotOwnedAsync(
        VmDefinition definition, Token token, bool arrives, CancellationToken cancellationToken) =>
        ownership is not null
        && await ownership.TakeAsync(definition, token, arrives, cancellationToken).ConfigureAwait(false) is { } refusal
            ? new StartOutcome(
                refusal.IsLocked ? StartVerdict.DiskLocked : StartVerdict.NotOwned,
                $"{definition.Id} does not run here: {refusal.Detail}")
            {
                HeldBy = refusal.Verdict == OwnershipVerdict.Held ? refusal.Found : null,
            }
            : null;

    private async Task<StartOutcome> KillCopyAsync(VmDefinition definition, StartOutcome refused)
    {
        var guest = await FindLiveAsync(definition.Id).ConfigureAwait(false);
        var killed = await hypervisor.KillAsync(definition.Id, CancellationToken.None).ConfigureAwait(false);
        return killed.IsGone ? refused : refused with { Detail = $"{refused.Detail} {killed.Detail}", Guest = guest };
    }

    private async Task<RunningGuest?> FindLiveAsync(ResourceId id) =>
        (await hypervisor.ListAsync(CancellationToken.None).ConfigureAwait(false)).FirstOrDefault(g => g.Id == id);

    private async Task<StartOutcome> ResumeAsync(
        ResourceId id, HostGate.Admission admission, StartOutcome spawned, CancellationToken cancellationToken)
    {
        if (gate.Begin(admission, _ => hypervisor.ContinueAsync(id, cancellationToken)) is { } running)
            return await running.ConfigureAwait(false);
        var killed = await hypervisor.KillAsync(id, CancellationToken.None).ConfigureAwait(false);
        return killed.IsGone ? ClosedMeanwhile(id) : new StartOutcome(StartVerdict.Failed, killed.Detail, spawned.Guest);
    }

    private static StartOutcome ClosedMeanwhile(ResourceId id) => new(
        StartVerdict.GateClosed,
        $"{id} never ran here: this node's start gate closed during the start, and its process was killed.");
}
