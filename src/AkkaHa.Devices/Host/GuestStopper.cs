using AkkaHa.Core.Model;
using AkkaHa.Devices.Fencing.SelfFence;
using AkkaHa.Devices.Host.Hypervisors;
using AkkaHa.Devices.Host.Unmanaged;
using AkkaHa.Devices.Host.Volumes;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Host;

/// <summary>Stops and kills guests, whoever started them.</summary>
internal sealed class GuestStopper(
    IHypervisor hypervisor,
    GuestCatalog catalog,
    GuestLister lister,
    Departures outgoing,
    SharedVolumes? volumes,
    TimeProvider time)
{
    private static readonly TimeSpan SweepPause = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan FailedKillPause = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan ListTimeout = TimeSpan.FromMilliseconds(250);

    public Task<StopOutcome> StopAsync(ResourceId id, TimeSpan timeout, CancellationToken cancellationToken) =>
        StopOrKillAsync(id, () => hypervisor.StopAsync(id, timeout, cancellationToken), timeout, cancellationToken);

    public async Task<StopOutcome> KillAsync(ResourceId id, CancellationToken cancellationToken)
    {
        var killed = await StopOrKillAsync(id, () => hypervisor.KillAsync(id, cancellationToken), TimeSpan.Zero, cancellationToken)
            .ConfigureAwait(false);
        // An incoming guest that never arrived has no process whose exit would release its volumes.
        if (killed.IsGone && volumes is not null)
            _ = volumes.EndedAsync(id);
        return killed;
    }

    public async Task<GateClosed> KillAllAsync(
        HostGate gate, string reason, TimeSpan timeout, IReadOnlySet<ResourceId> spared)
    {
        var started = time.GetTimestamp();
        var killed = new SortedSet<string>(StringComparer.Ordinal);
        while (true)
        {
            var listing = lister.ListAsync(CancellationToken.None);
            // A QEMU that waits for its storage answers no query, and the watchdog would fire before that times out.
            if (!await listing.IsCompletedWithinAsync(ListTimeout, time).ConfigureAwait(false))
                killed.UnionWith(await KillUnlistedAsync(spared).ConfigureAwait(false));
            var guests = (await listing.ConfigureAwait(false))
                .Where(guest => guest.Id is not { } id || !spared.Contains(id)).ToList();
            // A record may outlive its guest, as after a power cut. Such a guest's disks need no check.
            killed.UnionWith(guests.Where(guest => !guest.SeemsGone).Select(guest => guest.Name));
            var outcomes = await Task.WhenAll(guests.Where(guest => guest.Id is not null)
                .Select(guest => KillAsync(guest.Id!.Value, CancellationToken.None))).ConfigureAwait(false);
            var starting = gate.Starting();
            var haveExited = guests.Count == 0 && starting.Length == 0;
            if (haveExited && catalog.Disks.AreWritesOver(catalog.Fingerprints(guest => !spared.Contains(guest.Id))))
                return new GateClosed(
                    true,
                    [.. killed],
                    $"The start gate is closed ({reason}); {Count(killed.Count)} killed, "
                    + "and nothing is running here.");
            if (time.GetElapsedTime(started) >= timeout)
            {
                var left = outcomes.Where(outcome => !outcome.IsGone).Select(outcome => outcome.Detail).ToList();
                return new GateClosed(
                    false,
                    [.. killed],
                    $"The start gate is closed ({reason}), but not everything has stopped after "
                    + FormattableString.Invariant($"{timeout.TotalSeconds:0.#} s: ")
                    + (left.Count > 0
                        ? string.Join(" ", left)
                        : starting.Length > 0 ? "a start is still in progress." : HeldWrites()))
                {
                    HaveGuestsEnded = haveExited,
                };
            }
            var pause = outcomes.All(outcome => outcome.IsGone) ? SweepPause : FailedKillPause;
            await Task.Delay(pause, time).ConfigureAwait(false);
        }
    }

    /// <summary>Kills the guests that the process table shows, and returns their names.</summary>
    private async Task<IEnumerable<string>> KillUnlistedAsync(IReadOnlySet<ResourceId> spared)
    {
        var ids = catalog.Copies.Scan().Where(copy => !copy.Guest.IsRemoved).Select(copy => copy.Guest.Id)
            .Except(spared).ToList();
        var outcomes = await Task.WhenAll(ids.Select(id => KillAsync(id, CancellationToken.None)))
            .ConfigureAwait(false);
        return ids.Where((_, index) => outcomes[index].Verdict != StopVerdict.NotRunning).Select(VmDefinition.NameOf);
    }

    private async Task<StopOutcome> StopOrKillAsync(
        ResourceId id, Func<Task<StopOutcome>> byDriver, TimeSpan timeout, CancellationToken cancellationToken)
    {
        if (lister.PendingStarts is { } pending && pending.List().Any(start => start.Id == id))
        {
            // An existing process is killed at once, which also aborts a start that hangs in it.
            if (timeout == TimeSpan.Zero)
                await byDriver().ConfigureAwait(false);
            if (!await pending.WaitAsync(id, time, cancellationToken).ConfigureAwait(false))
            {
                var detail = $"The hypervisor has not finished a start of {id}.";
                return new StopOutcome(StopVerdict.Failed, detail) { IsExiting = true };
            }
        }

        catalog.Unmanaged.NoteStopping(id);
        var outcome = await byDriver().ConfigureAwait(false) is { Verdict: not StopVerdict.NotRunning } ended
            ? ended
            : await StopUnmanagedAsync(id, timeout, cancellationToken).ConfigureAwait(false);
        await catalog.Unmanaged.ExitsHandledAsync().ConfigureAwait(false);
        // An operator may unmount the share right after an evacuation, so the files are flushed now. This is not
        // awaited, because it would add to a migration's downtime.
        if (outcome.IsGone)
            _ = catalog.Shares.SettleAsync(id);
        return outgoing.Note(id, outcome);
    }

    private async Task<StopOutcome> StopUnmanagedAsync(ResourceId id, TimeSpan timeout, CancellationToken cancellationToken)
    {
        // A guest that was started manually with the configured command is shut down by that command.
        var isCommandGuest = timeout > TimeSpan.Zero
            && hypervisor is IGuestSearch { HidesStrangers: true } search
            && catalog.Unmanaged.Of(id) is { } fingerprint
            && await search.SearchAsync(GuestCatalog.DefinitionOf(fingerprint), isPlaced: false, cancellationToken)
                .ConfigureAwait(false) is not null;
        if (isCommandGuest)
            return await hypervisor.StopAsync(id, timeout, cancellationToken).ConfigureAwait(false);
        return await catalog.Unmanaged.StopAsync(id, timeout, cancellationToken).ConfigureAwait(false)
            ?? new StopOutcome(StopVerdict.NotRunning, $"{id} is not active on this node.");
    }

    private string HeldWrites() => "the kernel has not flushed a guest's writes to its storage."
        + (catalog.Fingerprints().SelectMany(guest => guest.WrittenOnShares).Distinct().ToList() is { Count: > 0 } files
            ? " Writes to these files count as pending until their share is mounted from the same server and "
                + $"responds, or the host reboots: {string.Join(", ", files)}."
            : "");

    private static string Count(int guests) =>
        guests == 1 ? "1 guest was" : FormattableString.Invariant($"{guests} guests were");
}
