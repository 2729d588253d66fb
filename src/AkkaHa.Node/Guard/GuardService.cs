using System.Collections.Immutable;
using AkkaHa.Core.Decisions.Guard;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Starts;
using AkkaHa.Devices.Host;
using AkkaHa.Devices.Host.Guard;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Storage;
using AkkaHa.Devices.Storage.Ceph;

namespace AkkaHa.Node.Guard;

/// <summary>The daemon's side of the start guard: serves its socket, tests its hook and updates its list.</summary>
internal sealed class GuardService : IAsyncDisposable
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan UpdateInterval = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan ProbeInterval = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan ListTimeout = TimeSpan.FromSeconds(10);

    private readonly Boot _boot;
    private readonly GuardFiles _files;
    private readonly IGuardHook _hook;
    private readonly VmHost _vmHost;
    private readonly NodeGateway _gateway;
    private readonly TimeProvider _time;
    private readonly PermitBroker _permits;
    private readonly IEnumerable<StorageDefinition> _storages;
    private readonly DelayedStarter _delayed;
    private readonly Wakeup _due = new();
    private readonly TaskCompletionSource _hasList = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly CancellationTokenSource _stop = new();
    private readonly Task _running;
    private GuardSocket? _socket;
    private GuardReply? _lastList;
    private long? _probedAt;
    private bool _isUpgraded;
    private volatile bool _hasFired;
    private volatile string? _problem;
    private volatile GuardReport? _settled;

    public GuardService(
        Boot boot, GuardFiles files, IGuardHook hook, VmHost vmHost, IEnumerable<StorageDefinition> storages,
        NodeGateway gateway, TimeProvider time)
    {
        (_boot, _files, _hook, _vmHost, _gateway, _time) = (boot, files, hook, vmHost, gateway, time);
        _storages = storages;
        _delayed = new DelayedStarter(boot.Node.Value, new DelayedStarts(files.RunDirectory), hook, gateway.Record);
        _permits = new PermitBroker(vmHost, AskCrmAsync, IsOnCeph, time);
        _running = RunAsync();
    }

    /// <summary>Warnings for the cluster's status.</summary>
    public IEnumerable<string> Problems => _problem is { } problem ? [problem] : [];

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync().ConfigureAwait(false);
        await _running.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await _delayed.Running.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _socket?.Dispose();
        _stop.Dispose();
    }

    private async Task RunAsync()
    {
        using var exits = _vmHost.Watch(_permits.NoteExit);
        GuardReply? reply = null;
        while (true)
        {
            var wasSettled = reply?.IsSettled == true;
            try
            {
                // A list without a hook is left from an uninstalled guard, whose acknowledgements must be withdrawn.
                if (_hook.IsInstalled || File.Exists(_files.List))
                {
                    Listen();
                    if (!_isUpgraded && _hook.IsInstalled)
                    {
                        // Only once: the old hook still works if this fails.
                        _isUpgraded = true;
                        _hook.Upgrade();
                    }

                    var shared = _storages.Where(storage => storage.IsShared).ToImmutableList();
                    _files.WriteSharedDirectories([.. shared.Select(s => s.Path).Where(Path.IsPathRooted)]);
                    var list = StoredList();
                    // Only a list that the hook covers may be acknowledged.
                    var failure = await _hook.CoverAsync(list ?? [], _stop.Token).ConfigureAwait(false);
                    if (failure is not null)
                    {
                        _hasFired = false;
                        Warn(failure);
                    }
                    else
                    {
                        await ProbeAsync().ConfigureAwait(false);
                    }

                    reply = await ReportAsync(list, scans: reply is { IsSettled: false }).ConfigureAwait(false);
                    if (_lastList is not null)
                    {
                        _delayed.Poll(_lastList, _stop.Token);
                        if (_hook.DefinedGuests() is { } defined)
                            new UnmanagedFile(_files).Write(KnownUnmanaged.Of(_lastList, defined), shared);
                    }
                }
            }
            catch (Exception e) when (e is not OutOfMemoryException && !_stop.IsCancellationRequested)
            {
                Warn(new(e.Message));
            }

            var isUpdating = reply is { IsSettled: false } && (wasSettled || reply.List is not null);
            await _due.WaitAsync(isUpdating ? UpdateInterval : PollInterval, _time, _stop.Token).ConfigureAwait(false);
            _stop.Token.ThrowIfCancellationRequested();
        }
    }

    private void Listen()
    {
        if (_socket is { IsListening: true })
            return;
        _socket?.Dispose();
        _socket = null;
        _socket = new GuardSocket(_files.Socket, AnswerAsync);
    }

    private async Task ProbeAsync()
    {
        if (!_hook.IsInstalled)
        {
            (_hasFired, _probedAt, _problem) = (false, null, null);
            return;
        }

        if (_hasFired || (_probedAt is { } last && _time.GetElapsedTime(last) < ProbeInterval))
            return;
        var answer = await _hook.FireAsync(_stop.Token).ConfigureAwait(false);
        _probedAt = _time.GetTimestamp();
        if (!_hasFired)
            Warn(answer);
    }

    private async Task<GuardReply?> ReportAsync(ImmutableList<GuardEntry>? stored, bool scans)
    {
        long? digest = stored is null ? null : GuardEntry.Digest(stored);
        var guests = scans ? await _vmHost.ListAsync(_stop.Token).ConfigureAwait(false) : null;
        var copies = guests?.Select(guest => guest.Id).OfType<ResourceId>().ToImmutableSortedSet();
        // Only a reply with the list shows that it is current, so the first one is asked for even if nothing changed.
        var known = _lastList is not null && _files.IsListCurrent ? digest : null;
        var report = new GuardReport(_boot, known ?? GuardReport.NoList, _hasFired && digest is not null, copies);
        var reply = await AskCrmAsync(report).ConfigureAwait(false) as GuardReply;
        _settled = reply is { IsSettled: true } ? report : null;
        if (reply?.List is { } list)
        {
            _files.WriteList(list);
            _lastList = reply;
            _hasList.TrySetResult();
        }

        if (_hasFired)
            _problem = null;
        return reply;
    }

    // Read each time, so that a deleted or damaged list is replaced.
    private ImmutableList<GuardEntry>? StoredList()
    {
        try
        {
            return File.Exists(_files.List) ? _files.ReadList() : null;
        }
        catch (FormatException)
        {
            return null;
        }
    }

    private bool IsOnCeph(ResourceId id)
    {
        try
        {
            return _files.ReadList().FirstOrDefault(entry => entry.Id == id) is not { } guest
                || guest.Disks.Any(disk => disk.StartsWith(RbdPath.Prefix, StringComparison.Ordinal));
        }
        catch (Exception e) when (e is FormatException or IOException or UnauthorizedAccessException)
        {
            return true;
        }
    }

    private async Task<string?> AnswerAsync(string request)
    {
        switch (request.Split(' '))
        {
            case [GuardSocket.Probe]:
                _hasFired = true;
                return null;
            case [GuardSocket.FetchList]:
                return await AwaitListAsync().ConfigureAwait(false) ? null : PermitBroker.NoQuorum;
            case [GuardSocket.Status]:
                var isSettled = _settled?.IsEnforcing == _hook.IsInstalled;
                return _problem ?? (isSettled ? null : "The cluster has not confirmed the guard's state yet.");
            // The node reports the backup process from now on, and is asked before the guest starts elsewhere.
            case [GuardSocket.Backup, _, ..]:
                return _vmHost.IsGateOpen ? null : PermitBroker.NoQuorum;
            case [var kind, var guest, .. var disks]
                when kind is GuardSocket.Start or GuardSocket.Migrate or GuardSocket.Restore
                    && ResourceId.TryParse(guest, out var id):
                if (!_hook.StartsPaused && _vmHost.IsSpawning(id) && !_vmHost.IsGateOpen)
                    return PermitBroker.NoQuorum;
                if (kind == GuardSocket.Start && _vmHost.IsGateOpen && !_vmHost.IsSpawning(id)
                    && await _vmHost.IsRolledBackAsync(id).ConfigureAwait(false))
                    return $"This host has an outdated definition of {id}, which is being replaced. Try again.";
                if (kind != GuardSocket.Migrate && !_vmHost.IsSpawning(id)
                    && await _vmHost.FindWriterAsync(id).ConfigureAwait(false) is { } writer)
                    return $"On this host, {writer} writes one of the disks of {id}. Detach the disk there first.";
                var permit = new PermitRequest(_boot, id, kind == GuardSocket.Migrate)
                {
                    UnlistedDisks = [.. disks.Select(disk => Uri.UnescapeDataString(disk))],
                    HasStaleMemory = kind == GuardSocket.Restore
                        && !await _vmHost.HasCurrentMemoryAsync(id).ConfigureAwait(false),
                };
                return await _permits.DecideAsync(permit, _stop.Token).ConfigureAwait(false)
                    ?? await PrepareDisksAsync(id).ConfigureAwait(false);
            default:
                return "The daemon does not understand the guard's request. Restart it: systemctl restart akkaha";
        }
    }

    // Without a lease the answer comes at once: libvirt serves nobody while it autostarts, so the node could not join.
    private async Task<bool> AwaitListAsync()
    {
        _due.Set();
        var timeout = _vmHost.IsGateOpen ? ListTimeout : TimeSpan.Zero;
        return _hasList.Task.IsCompleted
            || await _hasList.Task.IsCompletedWithinAsync(timeout, _time, _stop.Token).ConfigureAwait(false);
    }

    private async Task<string?> PrepareDisksAsync(ResourceId id) =>
        await _vmHost.PreparePermittedAsync(id, _stop.Token).ConfigureAwait(false) is { } problem
            ? $"The start was permitted, but {problem}"
            : null;

    private async Task<object?> AskCrmAsync(object message)
    {
        try
        {
            return await _gateway.AskAsync(message, AnswerTimeout, _stop.Token).ConfigureAwait(false);
        }
        catch (TimeoutException)
        {
            return null;
        }
    }

    private void Warn(HookAnswer reason) => _problem =
        $"The start guard on {_boot.Node} does not work: {reason.Text.TrimEnd('.')}. Run there: {reason.Remedy}";
}
