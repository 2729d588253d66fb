using System.Collections.Concurrent;
using AkkaHa.Core.Model;

namespace AkkaHa.Devices.Hypervisors.Libvirt;

/// <content>
/// Live migration. A destination spawns nothing by itself: its libvirt makes the copy once the source's sends it, paused, and it stays so until it is
/// continued through the gate. The source's process ends at the switch-over; there is no way back from there but a start.
/// </content>
public sealed partial class LibvirtHypervisor : ILiveMigration
{
    // A kill waits for libvirt no longer: the end of a lease has no time for one that hangs.
    private static readonly TimeSpan LastLook = TimeSpan.FromMilliseconds(300);

    private readonly LibvirtMigration _migration;
    private readonly ConcurrentDictionary<string, Token> _refused = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, bool> _departed = new(StringComparer.Ordinal);

    /// <inheritdoc />
    public async Task<IncomingOutcome> PrepareIncomingAsync(VmDefinition definition, Token token, string listen, CancellationToken cancellationToken = default)
    {
        if (_settings.MigrationUri is not { } uri)
            return new IncomingOutcome(new StartOutcome(StartVerdict.Failed, $"{definition.Id} cannot be received: akkaha.hypervisor.libvirt.migration-uri is off on {_settings.Node}."));
        if (await ObstacleAsync(definition, cancellationToken).ConfigureAwait(false) is { } obstacle)
            return new IncomingOutcome(obstacle);
        try
        {
            Directory.CreateDirectory(_settings.RunDirectory);
            Forget(SendingOf(definition.GuestName));
            await File.WriteAllTextAsync(ArrivalOf(definition.GuestName), GuestToken.Format(token), cancellationToken).ConfigureAwait(false);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return new IncomingOutcome(new StartOutcome(StartVerdict.Failed, $"{definition.Id} cannot be received: {e.Message}"));
        }

        return new IncomingOutcome(new StartOutcome(StartVerdict.Started, $"{definition.Id} is awaited."), LibvirtDestination.Here(_settings, uri, listen, token).ToString());
    }

    /// <inheritdoc />
    public async Task<MigrationOutcome> CopyToSwitchOverAsync(
        ResourceId id, string address, MigrationLimits limits, Action<MigrationProgress> onProgress, CancellationToken cancellationToken = default)
    {
        if (Find(id) is not { } guest)
            return new MigrationOutcome(MigrationStage.Unknown, $"{id} does not live on this node.");
        if (LibvirtDestination.Parse(address) is not { } target)
            return new MigrationOutcome(MigrationStage.Failed, $"{id} was not migrated: the other node runs its guests by another hypervisor than libvirt. It runs on here.");
        var described = await _migration.PrepareAsync(guest, limits).ConfigureAwait(false);
        if (described.Problem is { } refusal)
            return new MigrationOutcome(MigrationStage.Failed, $"{id} was not migrated: {refusal}. It stays here.");
        var departure = new TaskCompletionSource<bool>(TaskCreationOptions.RunContinuationsAsynchronously);
        guest.Departure = departure.Task;
        var hasLeft = false;
        try
        {
            // A later daemon must know that it may stand still with nobody left to let it go.
            await File.WriteAllTextAsync(SendingOf(guest.Name), address, CancellationToken.None).ConfigureAwait(false);
            var outcome = await _migration.SendAsync(guest, id, described.Output, target, limits, onProgress, cancellationToken).ConfigureAwait(false);
            hasLeft = outcome.Stage == MigrationStage.AtSwitchOver;
            if (hasLeft)
                _departed[guest.Name] = true;
            if (hasLeft || outcome.Stage == MigrationStage.Failed)
                Forget(SendingOf(guest.Name));
            return outcome;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return new MigrationOutcome(MigrationStage.Failed, $"{id} was not migrated: {e.Message} It runs on here.");
        }
        finally
        {
            departure.SetResult(hasLeft);
            // Its end is told before anybody asks what became of it.
            if (hasLeft && await guest.Process.KillAndWaitAsync(_settings.Timeouts.Death, _time).ConfigureAwait(false))
                await guest.EndTold.Task.ConfigureAwait(false);
        }
    }

    /// <inheritdoc />
    public Task<MigrationOutcome> CompleteAsync(ResourceId id, CancellationToken cancellationToken = default) => MigrationAsync(id, cancellationToken);

    /// <inheritdoc />
    public async Task<MigrationOutcome> CancelMigrationAsync(ResourceId id, CancellationToken cancellationToken = default)
    {
        if (Find(id) is not { } guest)
            return await MigrationAsync(id, cancellationToken).ConfigureAwait(false);
        // A new daemon reports nothing before this has ended, and would be fenced for a libvirt that stays away, here or on the destination. It is asked again.
        var outcome = await _migration.RunOnAsync(guest, id, DestinationOf(guest), "it was cancelled", _settings.Timeouts.Command).ConfigureAwait(false);
        if (outcome.Stage == MigrationStage.Failed)
            Forget(SendingOf(guest.Name));
        return outcome;
    }

    /// <inheritdoc />
    public Task<MigrationOutcome> MigrationAsync(ResourceId id, CancellationToken cancellationToken = default)
    {
        var name = VmDefinition.NameOf(id);
        return Task.FromResult(
            _departed.ContainsKey(name) ? new MigrationOutcome(MigrationStage.Completed, $"{id} was handed over.")
            : Find(id) is null ? new MigrationOutcome(MigrationStage.Unknown, $"{id} does not live on this node.")
            : File.Exists(SendingOf(name)) ? new MigrationOutcome(MigrationStage.Copying, $"{id} is being copied.")
            : new MigrationOutcome(MigrationStage.None, $"{id} is not being migrated."));
    }

    private string ArrivalOf(string name) => Path.Combine(_settings.RunDirectory, name + ".arrival");

    private string SendingOf(string name) => Path.Combine(_settings.RunDirectory, name + ".sending");

    private LibvirtDestination? DestinationOf(LibvirtGuest guest)
    {
        try
        {
            return LibvirtDestination.Parse(File.ReadAllText(SendingOf(guest.Name)));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    /// <summary>Whether a guest that stands still has come by a migration and was never let run here.</summary>
    private bool IsArrival(LibvirtGuest guest) => AwaitedAs(guest.Name) is { } token && GuestToken.OfProcess(guest.Process.Id) == token;

    /// <summary>A migration of HA's may have ended while libvirt was away. Its mark would have HA resume the source of the next one, which may be anybody's.</summary>
    private async Task<RunState> RunsAsync(LibvirtGuest guest)
    {
        var departure = guest.Departure;
        if (departure.IsCompleted && File.Exists(SendingOf(guest.Name)) && await _migration.HasEndedAsync(guest).ConfigureAwait(false) && departure == guest.Departure)
            Forget(SendingOf(guest.Name));
        return HasRun(guest);
    }

    private RunState HasRun(LibvirtGuest guest)
    {
        Forget(ArrivalOf(guest.Name));
        (guest.Standstill, guest.WasSeenRunning) = (Standstill.None, true);
        return RunState.Running;
    }

    /// <summary>
    /// Libvirt calls both ends of a migration paused for it. A source whose <c>virsh</c> has died stays so without a job, since nobody knows whether the destination runs; QEMU can
    /// be asked then.
    /// </summary>
    private async Task<RunState> AskWhichEndAsync(LibvirtGuest guest, CancellationToken cancellationToken)
    {
        var job = await _migration.JobAsync(guest).ConfigureAwait(false);
        var isSource = job == DomainJob.Sending || guest.Standstill == Standstill.Leaving;
        if (!isSource && job == DomainJob.None)
        {
            var state = await AskQemuAsync(guest, _settings.Timeouts.Command, cancellationToken).ConfigureAwait(false);
            isSource = guest.Standstill == Standstill.Leaving || (state, guest.Standstill) is (RunState.Paused, Standstill.Unsaid);
        }

        guest.Standstill = isSource ? Standstill.Leaving : guest.Standstill;
        return isSource ? RunState.Paused : RunState.Incoming;
    }

    /// <summary>
    /// What a silent libvirt has written down of the source of a migration. One that stands still must not be kept in the place of the guest that runs elsewhere, and one that
    /// somebody has resumed is a second copy.
    /// </summary>
    private RunState StateByItsFile(LibvirtGuest guest)
    {
        using var status = new DomainStatus(guest.Process.Id, guest.Domain);
        if (guest.Standstill == Standstill.Leaving && status.IsRunning())
            return HasRun(guest);
        if (!guest.WasSeenRunning || !status.IsPausedByMigration())
            return RunState.Unknown;
        guest.Standstill = File.Exists(SendingOf(guest.Name)) ? guest.Standstill : Standstill.Leaving;
        return RunState.Paused;
    }

    /// <summary>Whether a migration by hand has paused a guest. No event tells that, and the last look may be 10 s old.</summary>
    private async Task<bool> IsLeavingAsync(LibvirtGuest guest, TimeSpan patience)
    {
        if (guest is { WasSeenRunning: true, Standstill: not Standstill.Leaving, Process.HasExited: false } && !File.Exists(SendingOf(guest.Name)))
        {
            var stats = await _virsh.RunAsync(patience, CancellationToken.None, "domstats", "--state", guest.Domain).ConfigureAwait(false);
            var state = DomainStates.Of(stats.Output).GetValueOrDefault(guest.Domain);
            if (state == RunState.Incoming)
                guest.Standstill = Standstill.Leaving;
            else if (state == RunState.Paused)
                await AskQemuAsync(guest, patience, CancellationToken.None).ConfigureAwait(false);
        }

        return guest.Standstill == Standstill.Leaving;
    }

    /// <summary>What is awaited is not wanted any more. The source's libvirt may send it all the same; it is ended then as soon as it is seen.</summary>
    private void RefuseArrival(ResourceId id)
    {
        var name = VmDefinition.NameOf(id);
        if (AwaitedAs(name) is not { } token)
            return;
        _refused[name] = token;
        Forget(ArrivalOf(name));
    }

    private Token? AwaitedAs(string name)
    {
        try
        {
            return File.Exists(ArrivalOf(name)) ? GuestToken.Parse(File.ReadAllText(ArrivalOf(name))) : null;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    private static void Forget(string mark)
    {
        try
        {
            File.Delete(mark);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The next look tries it again.
        }
    }
}
