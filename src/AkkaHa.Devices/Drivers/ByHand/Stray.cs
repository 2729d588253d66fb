using AkkaHa.Core.Model;
using AkkaHa.Devices.Hypervisors.Libvirt;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Hypervisors.ByHand;

/// <summary>
/// One of the <see cref="StrayGuests"/>. It has no monitor connection, so its state is inferred from its open files,
/// and from libvirt's files if libvirt started it.
/// </summary>
internal sealed class Stray : IDisposable
{
    // QEMU opens its disks for reading first, and libvirt writes its files only once the process is up.
    private static readonly TimeSpan Spawning = TimeSpan.FromSeconds(3);

    // Libvirt logs a crash only after the process has exited.
    private static readonly TimeSpan LogPatience = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan LogPause = TimeSpan.FromMilliseconds(50);

    private readonly TaskCompletionSource _judged = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly DomainLog? _log;
    private readonly DomainStatus? _status;

    // After a pivot or a snapshot these differ from the disks in its fingerprint.
    private IReadOnlyList<string> _written = [];
    private bool _hasHadDisks;
    private bool _isLeaving;
    private bool _isEnded;

    public Stray(GuestTraits copied, WatchedProcess process, string libvirtUri)
    {
        (Copied, Process) = (copied, process);
        if (LibvirtProcess.DomainOf(ProcessStat.Read(process.Id)?.Arguments() ?? []) is { } domain)
            (_log, _status) = (new DomainLog(process.Id, domain, libvirtUri), new DomainStatus(process.Id, domain));
    }

    public GuestTraits Copied { get; }

    public ResourceId Id => Copied.Id;

    public WatchedProcess Process { get; }

    /// <summary>Whether the driver now knows the process, and therefore reports its exit.</summary>
    public bool IsDrivers { get; set; }

    /// <summary>
    /// Whether it belongs to a guest that a command runs. The command reports whether the guest runs, but not that it
    /// migrates.
    /// </summary>
    public bool IsOfCommand { get; set; }

    /// <inheritdoc cref="GuestTraits.MayRespawn" />
    public bool MayRespawn => !IsDrivers && !IsOfCommand && _status is null;

    /// <summary>
    /// Completes when its exit has been reported, or as soon as the report has to wait for libvirt. Libvirt must not
    /// delay the kill at lease expiry.
    /// </summary>
    public Task Judged => _judged.Task;

    /// <summary>
    /// Determines its state. A migration source that has handed over must not count as a second copy, or the
    /// destination would be killed.
    /// </summary>
    public RunningGuest Look()
    {
        var stat = ProcessStat.Read(Process.Id);
        var isStill = false;
        if (stat?.Arguments() is { } arguments)
        {
            var (awaits, isNew) = (TraitBook.After(arguments, "-incoming") is not null, stat.Uptime() < Spawning);
            isStill = _status?.IsPausedByMigration() == true
                || TraitBook.HasLetGo(Process.Id, arguments, Copied with { Aliases = [.. Copied.Aliases, .. _written] })
                || (awaits && isNew && _status is not null);
            List<string> written =
            [
                .. OpenFile.Of(Process.Id).Where(file => TraitBook.IsWrittenDisk(file, arguments)).Select(file => file.Path),
            ];
            var isWriting = written.Count > 0 || TraitBook.Writes(Process.Id, arguments)(Copied);
            // A migration target may wait for a socket before it opens its disks. If its descriptors cannot be read, it
            // may have opened them.
            isStill |= awaits && !_hasHadDisks && !isWriting
                && DiskUse.WrittenBy(arguments).Any(disk => disk.Path is not null)
                && OpenFile.Descriptors(Process.Id).Any();
            // Only a writable disk proves that it runs again: an exiting process has none open.
            if (!isStill && isWriting)
                (_hasHadDisks, _isLeaving, _written) = (true, false, written);
            _isLeaving |= isStill && (_hasHadDisks || (!awaits && !isNew));
        }

        var state = isStill ? RunState.Paused : RunState.Running;
        return new RunningGuest(VmDefinition.NameOf(Id), Copied.Uuid, Process.Id, state)
        {
            Uptime = stat?.Uptime() ?? TimeSpan.Zero,
            Standstill = isStill && _isLeaving ? Standstill.Leaving : Standstill.None,
            SeemsPaused = _status?.IsPaused() == true,
        };
    }

    /// <summary>Records that this node is about to stop it. It may have migrated since the last poll.</summary>
    public void NoteEnding()
    {
        Look();
        _isEnded = true;
    }

    public async Task<GuestExit> ExitAsync(TimeProvider time)
    {
        var how = await Process.Exited.ConfigureAwait(false);
        var (reason, why) = _log?.TellsOfMigration() == true
            ? (GuestExitReason.MigratedAway, ": it was migrated manually")
            : _isLeaving ? (GuestExitReason.MigratedAway, ": it was paused as the source of a migration")
            : _isEnded ? (GuestExitReason.Killed, ": this node stopped it")
            : await IsUntoldAsync(time).ConfigureAwait(false) ? (GuestExitReason.MigratedAway, $": {DomainLog.Silence}")
            : (GuestExitReason.Crashed, "");
        return new GuestExit(
            VmDefinition.NameOf(Id),
            Copied.Uuid,
            Process.Id,
            reason,
            $"The process {Process.Id}, an unmanaged instance of {Id}, {how}{why}.");
    }

    public void Dispose()
    {
        _judged.TrySetResult();
        _log?.Dispose();
        _status?.Dispose();
    }

    /// <summary>
    /// Whether libvirt has noticed the exit but could not log the reason. A libvirt that is down cannot have migrated
    /// the guest.
    /// </summary>
    private async Task<bool> IsUntoldAsync(TimeProvider time)
    {
        var ended = time.GetTimestamp();
        while (_log?.IsSilent == true && time.GetElapsedTime(ended) < LogPatience)
        {
            if (_status!.IsRemoved)
                return _log.IsSilent;
            _judged.TrySetResult();
            await Task.Delay(LogPause, time).ConfigureAwait(false);
        }

        return false;
    }
}
