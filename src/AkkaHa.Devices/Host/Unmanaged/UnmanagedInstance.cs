using AkkaHa.Core.Model;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Inventory;
using AkkaHa.Devices.Inventory.Libvirt;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Host.Unmanaged;

/// <summary>
/// One of the <see cref="UnmanagedInstances"/>. It has no monitor connection, so its state is inferred from its open files,
/// and from libvirt's files if libvirt started it.
/// </summary>
internal sealed class UnmanagedInstance : IDisposable
{
    // QEMU opens its disks for reading first, and libvirt writes its files only once the process is up.
    private static readonly TimeSpan StartupTime = TimeSpan.FromSeconds(3);

    // Libvirt logs a crash only after the process has exited.
    private static readonly TimeSpan LogTimeout = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan LogPollInterval = TimeSpan.FromMilliseconds(50);

    private readonly TaskCompletionSource _exitHandled = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly DomainLog? _log;
    private readonly DomainStatus? _status;

    // After a pivot or a snapshot these differ from the disks in its fingerprint.
    private IReadOnlyList<string> _written = [];
    private bool _hasHadDisks;
    private bool _isMigratingAway;
    private bool _isStoppedHere;

    public UnmanagedInstance(GuestTraits fingerprint, WatchedProcess process, string libvirtUri)
    {
        (Fingerprint, Process) = (fingerprint, process);
        if (Platforms.LibvirtDomainOf(HostInventory.CommandLineOf(process.Id)) is { } domain)
            (_log, _status) = (new DomainLog(process.Id, domain, libvirtUri), new DomainStatus(process.Id, domain));
    }

    public GuestTraits Fingerprint { get; }

    public ResourceId Id => Fingerprint.Id;

    public WatchedProcess Process { get; }

    public bool IsKnownToDriver { get; set; }

    /// <summary>
    /// Whether it belongs to a guest that a command runs. The command reports whether the guest runs, but not that it
    /// migrates.
    /// </summary>
    public bool IsOfCommand { get; set; }

    /// <inheritdoc cref="GuestTraits.MayRespawn" />
    public bool MayRespawn => !IsKnownToDriver && !IsOfCommand && _status is null;

    /// <summary>
    /// Completes when its exit has been reported, or as soon as the report has to wait for libvirt. Libvirt must not
    /// delay the kill at lease expiry.
    /// </summary>
    public Task ExitHandled => _exitHandled.Task;

    /// <summary>
    /// Determines its state. A migration source that has handed over must not count as a second copy, or the
    /// destination would be killed.
    /// </summary>
    public RunningGuest Poll()
    {
        var qemu = HostInventory.Find(Process.Id);
        var isPaused = false;
        if (qemu is { CommandLine.IsMissing: false })
        {
            var (isIncoming, isNew) = (qemu.CommandLine.IsIncoming, qemu.Stat.Uptime() < StartupTime);
            isPaused = _status?.IsPausedByMigration() == true
                || qemu.Disks.HasReleased(Fingerprint with { Aliases = [.. Fingerprint.Aliases, .. _written] })
                || (isIncoming && isNew && _status is not null);
            var written = qemu.Disks.Written().ToList();
            var isWriting = written.Count > 0 || qemu.Disks.Writes()(Fingerprint);
            // A migration target may wait for a socket before it opens its disks. If its descriptors cannot be read, it
            // may have opened them.
            isPaused |= isIncoming && !_hasHadDisks && !isWriting
                && qemu.CommandLine.WrittenPaths.Any() && qemu.HasReadableFiles;
            // Only a writable disk proves that it runs again: an exiting process has none open.
            if (!isPaused && isWriting)
                (_hasHadDisks, _isMigratingAway, _written) = (true, false, written);
            _isMigratingAway |= isPaused && (_hasHadDisks || (!isIncoming && !isNew));
        }

        var state = isPaused ? RunState.Paused : RunState.Running;
        return new RunningGuest(VmDefinition.NameOf(Id), Fingerprint.Uuid, Process.Id, state)
        {
            Uptime = qemu?.Stat.Uptime() ?? TimeSpan.Zero,
            Standstill = isPaused && _isMigratingAway ? Standstill.Leaving : Standstill.None,
            SeemsPaused = _status?.IsPaused() == true,
        };
    }

    /// <summary>Records that this node is about to stop it. It may have migrated since the last poll.</summary>
    public void NoteStopping()
    {
        Poll();
        _isStoppedHere = true;
    }

    public async Task<GuestExit> ExitAsync(TimeProvider time)
    {
        var how = await Process.Exited.ConfigureAwait(false);
        var (reason, why) = _log?.ShowsMigration() == true
            ? (GuestExitReason.MigratedAway, ": it was migrated manually")
            : _isMigratingAway ? (GuestExitReason.MigratedAway, ": it was paused as the source of a migration")
            : _isStoppedHere ? (GuestExitReason.Killed, ": this node stopped it")
            : await IsExitUnloggedAsync(time).ConfigureAwait(false) ? (GuestExitReason.MigratedAway, $": {DomainLog.MissingReasonText}")
            : (GuestExitReason.Crashed, "");
        return new GuestExit(
            VmDefinition.NameOf(Id),
            Fingerprint.Uuid,
            Process.Id,
            reason,
            $"The process {Process.Id}, an unmanaged instance of {Id}, {how}{why}.");
    }

    public void Dispose()
    {
        _exitHandled.TrySetResult();
        _log?.Dispose();
        _status?.Dispose();
    }

    /// <summary>
    /// Whether libvirt has noticed the exit but could not log the reason. A libvirt that is down cannot have migrated
    /// the guest.
    /// </summary>
    private async Task<bool> IsExitUnloggedAsync(TimeProvider time)
    {
        var ended = time.GetTimestamp();
        while (_log?.MayLackReason == true && time.GetElapsedTime(ended) < LogTimeout)
        {
            if (_status!.IsRemoved)
                return _log.MayLackReason;
            _exitHandled.TrySetResult();
            await Task.Delay(LogPollInterval, time).ConfigureAwait(false);
        }

        return false;
    }
}
