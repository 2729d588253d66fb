using AkkaHa.Core.Model;
using AkkaHa.Devices.Drivers.Libvirt.Domains;
using AkkaHa.Devices.Drivers.Libvirt.Rpc;
using AkkaHa.Devices.Host.Migration;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Inventory.Libvirt;
using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Drivers.Libvirt;

/// <summary>
/// The source side of a live migration with libvirt. The two libvirt daemons run it between themselves (<c>--p2p</c>),
/// even if this daemon dies. The destination stays paused (<c>--suspend</c>) until HA resumes it; otherwise libvirt
/// would run both instances if the destination's last reply is lost. The source's process exits as soon as the whole
/// guest has arrived. Until then the source can resume.
/// </summary>
internal sealed class LibvirtMigration(
    LibvirtSettings settings, LibvirtApi libvirt, Virsh virsh, LibvirtFiles files, TimeProvider time)
{
    private static readonly TimeSpan ProgressInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan TicketInterval = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan AbortInterval = TimeSpan.FromMilliseconds(100);

    // libvirt's keepalive takes 30 s to detect that its peer is gone.
    private static readonly TimeSpan FinishTimeout = TimeSpan.FromMinutes(1);

    /// <summary>
    /// Returns the guest's XML if it can be migrated. It cannot while someone else migrates it: that destination may be
    /// running already, so this instance must be neither migrated again nor resumed after a failure.
    /// </summary>
    public async Task<LibvirtAnswer<string>> PrepareAsync(LibvirtGuest guest, MigrationLimits limits)
    {
        var patient = libvirt.Within(settings.Timeouts.Spawn);
        var described = await patient.XmlAsync(guest.Uuid, XmlForm.Migratable).ConfigureAwait(false);
        if (described.Problem is not null)
            return described;
        var job = await patient.JobAsync(guest.Uuid).ConfigureAwait(false);
        return described with
        {
            Problem = (job.IsAnswered ? null : job.Problem)
                ?? (job.Value is not { Exists: false }
                    ? "libvirt has another job on it, such as a migration; "
                        + $"see 'virsh domjobinfo {DomainArgument.ForOperator(guest.Domain, guest.Uuid)}'"
                    : null)
                ?? (guest.PauseReason == Standstill.Leaving
                    || await StateAsync(guest).ConfigureAwait(false) is null or RunState.Incoming
                    ? "a manual migration may have left it paused, and it may be running on another host"
                    : null)
                ?? (await libvirt.SetMaxDowntimeAsync(guest.Uuid, limits.Downtime).ConfigureAwait(false)).Problem,
        };
    }

    /// <summary>The guest's current job. libvirt reports a migration only on the source.</summary>
    public async Task<DomainJob> JobAsync(LibvirtGuest guest) =>
        (await libvirt.JobAsync(guest.Uuid).ConfigureAwait(false)).Value switch
        {
            null => DomainJob.Unknown,
            { Exists: false } => DomainJob.None,
            { Operation: JobOperation.MigrationOut } => DomainJob.Sending,
            _ => DomainJob.Other,
        };

    /// <summary>Whether the guest has no job, and is running when queried after that.</summary>
    public async Task<bool> HasEndedAsync(LibvirtGuest guest) =>
        await JobAsync(guest).ConfigureAwait(false) == DomainJob.None
        && await StateAsync(guest).ConfigureAwait(false) == RunState.Running;

    /// <summary>
    /// Migrates the guest with the XML from <see cref="PrepareAsync"/>. Completes when the guest has migrated away or
    /// runs here again.
    /// </summary>
    public async Task<MigrationOutcome> SendAsync(
        LibvirtGuest guest, ResourceId id, string described, LibvirtDestination target, MigrationChannel channel,
        MigrationLimits limits, Action<MigrationProgress> onProgress, CancellationToken cancellationToken)
    {
        using var source = new SourceWatch(files, guest.Domain, limits.OnMigratedAway);
        var migrating = virsh.RunAsync(
            ArrivingDomain.Of(described, target), limits.Timeout + FinishTimeout, CancellationToken.None,
            MigrateCommand.Of(settings, guest.Uuid, described, target, limits, channel));
        var sending = Task.WhenAny(migrating, source.MigratedAway);
        var started = time.GetTimestamp();
        var tuner = new MigrationTuner(id, limits);
        var tuning = new LibvirtTuning(libvirt, guest.Uuid, tuner);
        var interval = channel.Ticket is null ? ProgressInterval : TicketInterval;
        string? Overdue() => tuner.ReasonToAbort(time.GetElapsedTime(started));
        while (!sending.IsCompleted && !cancellationToken.IsCancellationRequested && Overdue() is null)
        {
            // Cancellation must not throw here. The loop condition handles it.
            await sending.IsCompletedWithinAsync(interval, time, cancellationToken)
                .ContinueWith(_ => { }, CancellationToken.None, TaskContinuationOptions.None, TaskScheduler.Default)
                .ConfigureAwait(false);
            if (sending.IsCompleted
                || await tuning.StepAsync(time.GetElapsedTime(started)).ConfigureAwait(false) is not { } progress)
                continue;
            onProgress(progress);
            // QEMU has loaded the ticket, and other migrations may be waiting to present theirs.
            if (progress.TransferredBytes > 0)
            {
                channel.Dispose();
                interval = ProgressInterval;
            }
        }

        var abortReason = sending.IsCompleted ? null
            : cancellationToken.IsCancellationRequested ? "it was cancelled"
            : Overdue();
        // libvirt does not accept an abort in every phase, so it is repeated.
        while (!await sending.IsCompletedWithinAsync(AbortInterval, time, CancellationToken.None).ConfigureAwait(false))
            await libvirt.AbortJobAsync(guest.Uuid).ConfigureAwait(false);
        var problem = migrating.IsCompleted ? (await migrating.ConfigureAwait(false)).Problem : null;
        if (problem is null)
            source.Confirm();
        source.Dispose();
        if (!source.MigratedAway.IsCompletedSuccessfully)
            return await AbortAndResumeAsync(guest, id, target, abortReason ?? problem!, FinishTimeout).ConfigureAwait(false);
        // libvirt is stopping the source. After a kill, Ceph would keep the source's lock on a disk for about 30 s.
        await migrating.IsCompletedWithinAsync(FinishTimeout, time, CancellationToken.None).ConfigureAwait(false);
        return new MigrationOutcome(MigrationStage.AtSwitchOver, $"{id} has been fully transferred to {target.Node}.");
    }

    /// <summary>
    /// Aborts what remains of one of HA's migrations, and resumes the guest: it may be paused with nobody left to
    /// resume it. <paramref name="target"/> is null if unknown, and <paramref name="reason"/> has no full stop.
    /// </summary>
    public async Task<MigrationOutcome> AbortAndResumeAsync(
        LibvirtGuest guest, ResourceId id, LibvirtDestination? target, string reason, TimeSpan jobTimeout)
    {
        var started = time.GetTimestamp();
        while (!guest.Process.HasExited && time.GetElapsedTime(started) < FinishTimeout)
        {
            var job = await JobAsync(guest).ConfigureAwait(false);
            var limit = job == DomainJob.Unknown ? settings.Timeouts.Command : jobTimeout;
            if (job != DomainJob.None && time.GetElapsedTime(started) >= limit)
                break;
            if (job is DomainJob.Sending or DomainJob.Other)
                await libvirt.AbortJobAsync(guest.Uuid).ConfigureAwait(false);
            else if (job == DomainJob.None && await StateAsync(guest).ConfigureAwait(false) is { } state)
            {
                if (state != RunState.Incoming)
                    return new MigrationOutcome(
                        MigrationStage.Failed, $"{id} was not migrated: {reason}. It keeps running here.");
                // The copy is complete. If the destination ever ran, this instance's memory is older than its disks.
                if (target is not null && await IsPausedOnAsync(target, guest).ConfigureAwait(false))
                {
                    await libvirt.ResumeAsync(guest.Uuid).ConfigureAwait(false);
                }
                else
                {
                    (guest.KillSent, reason) = (true, $"it may have run on {target?.Node ?? "its destination"}");
                    guest.Process.Kill();
                }
            }

            await guest.Process.Exited.IsCompletedWithinAsync(AbortInterval, time).ConfigureAwait(false);
        }

        return new MigrationOutcome(MigrationStage.Unknown, guest.Process.HasExited
            ? $"The process {guest.Process.Id} of {id} exited during the migration: {reason}."
            : $"The migration state of {id} is unknown: {reason}.");
    }

    private async Task<RunState?> StateAsync(LibvirtGuest guest) =>
        (await libvirt.StateAsync(guest.Uuid).ConfigureAwait(false)).Value?.RunState;

    private async Task<bool> IsPausedOnAsync(LibvirtDestination target, LibvirtGuest guest)
    {
        var state = await virsh.At(target.Uri)
            .RunAsync(settings.Timeouts.Command, CancellationToken.None, "domstate", $"{guest.Uuid}")
            .ConfigureAwait(false);
        return state.Output.Trim() is "paused" or "pmsuspended";
    }
}
