using System.Globalization;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Hypervisors.Libvirt.Domains;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Hypervisors.Libvirt;

/// <summary>
/// The source's side of a live migration by libvirt. The two libvirts carry it out between themselves (<c>--p2p</c>), whatever becomes of this daemon, and
/// the destination is left paused (<c>--suspend</c>): nobody but HA lets it run. Without that, libvirt would run both copies if the
/// destination's last reply is lost. The source's process ends as soon as all of the guest has arrived; until then it can run on.
/// </summary>
internal sealed class LibvirtMigration(LibvirtSettings settings, Virsh virsh, LibvirtFiles files, TimeProvider time)
{
    private const long BytesPerMib = 1024 * 1024;

    // Of virDomainJobOperation.
    private const int MigrationOut = 5;

    private static readonly TimeSpan ProgressInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan AbortInterval = TimeSpan.FromMilliseconds(100);

    // Libvirt notices by its keepalive, after 30 s, that the other one is gone.
    private static readonly TimeSpan LongestEnd = TimeSpan.FromMinutes(1);

    /// <summary>
    /// Describes a guest that can be sent. One that somebody else migrates cannot: that destination may run already, so this copy must neither be sent on nor resumed
    /// after a failure.
    /// </summary>
    public async Task<VirshAnswer> PrepareAsync(LibvirtGuest guest, MigrationLimits limits)
    {
        var described = await virsh.RunAsync(settings.Timeouts.Spawn, CancellationToken.None, "dumpxml", guest.Domain, "--migratable")
            .ConfigureAwait(false);
        var downtime = Math.Max(1, (long)limits.Downtime.TotalMilliseconds).ToString(CultureInfo.InvariantCulture);
        return described with
        {
            Problem = described.Problem
                ?? (await JobAsync(guest).ConfigureAwait(false) != DomainJob.None
                    ? $"libvirt does not report it as idle; check 'virsh domjobinfo {guest.Domain}'"
                    : null)
                ?? (guest.Standstill == Standstill.Leaving
                    || await StateAsync(guest).ConfigureAwait(false) is null or RunState.Incoming
                    ? "a manual migration may have left it paused, and it may be running on another host"
                    : null)
                ?? (await AskAsync("migrate-setmaxdowntime", guest.Domain, downtime).ConfigureAwait(false)).Problem,
        };
    }

    /// <summary>What libvirt is doing with the guest. Of a migration it tells on the source alone.</summary>
    public async Task<DomainJob> JobAsync(LibvirtGuest guest)
    {
        var job = await AskAsync("domjobinfo", guest.Domain, "--rawstats").ConfigureAwait(false);
        return job.Problem is not null ? DomainJob.Unknown
            : Number(job.Output, "Job type") is not > 0 ? DomainJob.None
            : Number(job.Output, "operation") == MigrationOut ? DomainJob.Sending
            : DomainJob.Other;
    }

    /// <summary>Whether libvirt has no job for the guest, and it runs after that.</summary>
    public async Task<bool> HasEndedAsync(LibvirtGuest guest) =>
        await JobAsync(guest).ConfigureAwait(false) == DomainJob.None && await StateAsync(guest).ConfigureAwait(false) == RunState.Running;

    /// <summary>Sends the guest as <see cref="PrepareAsync"/> has described it; ends when it has left or runs on here.</summary>
    public async Task<MigrationOutcome> SendAsync(
        LibvirtGuest guest, ResourceId id, string described, LibvirtDestination target, MigrationLimits limits, Action<MigrationProgress> onProgress, CancellationToken cancellationToken)
    {
        using var source = new SourceWatch(files, guest.Domain, limits.OnLeft);
        var migrating = virsh.RunAsync(
            ArrivingDomain.Of(described, target), limits.Timeout + LongestEnd, CancellationToken.None, Command(guest, target, limits));
        var sending = Task.WhenAny(migrating, source.Left);
        var started = time.GetTimestamp();
        var tuner = new MigrationTuner(id, limits);
        var tuning = new LibvirtTuning(virsh, guest.Domain, tuner, settings.Timeouts.Command);
        string? Overdue() => tuner.ReasonToGiveUp(time.GetElapsedTime(started));
        while (!sending.IsCompleted && !cancellationToken.IsCancellationRequested && Overdue() is null)
        {
            // Cancelled, it is looked at once more above.
            await sending.IsCompletedWithinAsync(ProgressInterval, time, cancellationToken).ContinueWith(_ => { }, CancellationToken.None, TaskContinuationOptions.None, TaskScheduler.Default).ConfigureAwait(false);
            if (!sending.IsCompleted
                && await tuning.StepAsync(time.GetElapsedTime(started)).ConfigureAwait(false) is { } progress)
                onProgress(progress);
        }

        var givenUp = sending.IsCompleted ? null
            : cancellationToken.IsCancellationRequested ? "it was cancelled"
            : Overdue();
        // Not at every moment does libvirt let go of it.
        while (!await sending.IsCompletedWithinAsync(AbortInterval, time, CancellationToken.None).ConfigureAwait(false))
            await AskAsync("domjobabort", guest.Domain).ConfigureAwait(false);
        var problem = migrating.IsCompleted ? (await migrating.ConfigureAwait(false)).Problem : null;
        if (problem is null)
            source.Confirm();
        source.Dispose();
        if (!source.Left.IsCompletedSuccessfully)
            return await RunOnAsync(guest, id, target, givenUp ?? problem!, LongestEnd).ConfigureAwait(false);
        // libvirt is ending the source. After a kill, Ceph would keep the source's lock on a disk for about 30 s.
        await migrating.IsCompletedWithinAsync(LongestEnd, time, CancellationToken.None).ConfigureAwait(false);
        return new MigrationOutcome(MigrationStage.AtSwitchOver, $"{id} has been fully transferred to {target.Node}.");
    }

    /// <summary>Ends what is left of a migration of HA's own, and sees to it that the guest runs: it may stand still with nobody left to let it go.</summary>
    /// <param name="guest">The guest.</param>
    /// <param name="id">The resource.</param>
    /// <param name="target">Where it was being sent; null if that is not known.</param>
    /// <param name="reason">Why it does not leave, without a full stop.</param>
    /// <param name="patience">How long a job of libvirt is waited for.</param>
    public async Task<MigrationOutcome> RunOnAsync(LibvirtGuest guest, ResourceId id, LibvirtDestination? target, string reason, TimeSpan patience)
    {
        var started = time.GetTimestamp();
        while (!guest.Process.HasExited && time.GetElapsedTime(started) < LongestEnd)
        {
            var job = await JobAsync(guest).ConfigureAwait(false);
            if (job != DomainJob.None && time.GetElapsedTime(started) >= (job == DomainJob.Unknown ? settings.Timeouts.Command : patience))
                break;
            if (job is DomainJob.Sending or DomainJob.Other)
                await AskAsync("domjobabort", guest.Domain).ConfigureAwait(false);
            else if (job == DomainJob.None && await StateAsync(guest).ConfigureAwait(false) is { } state)
            {
                if (state != RunState.Incoming)
                    return new MigrationOutcome(
                        MigrationStage.Failed, $"{id} was not migrated: {reason}. It keeps running here.");
                // All of it was sent. If somebody has let it run there, also only for a while, the memory of this copy is older than its disks.
                if (target is not null && await StateAsync(guest, virsh.At(target.Uri)).ConfigureAwait(false) is RunState.Paused or RunState.Incoming)
                {
                    await AskAsync("resume", guest.Domain).ConfigureAwait(false);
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

    private async Task<RunState?> StateAsync(LibvirtGuest guest, Virsh? libvirt = null)
    {
        var stats = await (libvirt ?? virsh).RunAsync(settings.Timeouts.Command, CancellationToken.None, "domstats", "--state", guest.Domain).ConfigureAwait(false);
        return DomainStates.Of(stats.Output).TryGetValue(guest.Domain, out var state) ? state : null;
    }

    private IReadOnlyList<string> Command(LibvirtGuest guest, LibvirtDestination target, MigrationLimits limits) =>
    [
        "migrate", "--live", "--p2p", "--suspend", "--abort-on-error", "--xml", "/dev/stdin",
        "--migrateuri", $"tcp://{target.Host}", "--listen-address", target.Host.Trim('[', ']'),
        .. limits.BandwidthBytes is { } bytes ? ["--bandwidth", Math.Max(1, bytes / BytesPerMib).ToString(CultureInfo.InvariantCulture)] : Array.Empty<string>(),
        .. limits.AutoConverge ? ["--auto-converge"] : Array.Empty<string>(),
        .. settings.MigratesOverTls ? ["--tls"] : Array.Empty<string>(),
        guest.Domain, target.Uri,
    ];

    // What has begun here is brought to its end, whoever gives up waiting for it.
    private Task<VirshAnswer> AskAsync(params IReadOnlyList<string> arguments) =>
        virsh.RunAsync(settings.Timeouts.Command, CancellationToken.None, arguments);

    /// <summary>A value in the output of <c>domjobinfo --rawstats</c>.</summary>
    public static long? Number(string output, string name) =>
        output.Split('\n').FirstOrDefault(line => line.StartsWith(name + ":", StringComparison.Ordinal)) is { } line
        && long.TryParse(line.AsSpan(name.Length + 1).Trim(), NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : null;
}
