using System.Collections.Concurrent;
using System.Collections.Immutable;
using AkkaHa.Cluster.Events;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Problems;
using AkkaHa.Core.Node;
using AkkaHa.Core.State;
using AkkaHa.Devices.Host.Hypervisors;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cluster.Drivers;

/// <summary>Polls one driver's definitions on this node, and releases the guests that were removed from HA.</summary>
internal sealed class DefinitionSync(DriverContext node, string driver, IDefinitionStore store)
{
    private static readonly TimeSpan _poll = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan _releaseRetry = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan _copyPoll = TimeSpan.FromSeconds(2);

    private readonly CommittedGuests _committed = new(node);
    private readonly DiskSwitchSync? _switches =
        store is IHasLiveDisks platform ? new(node, driver, platform.LiveDisks) : null;

    private readonly LeftoverImages? _leftovers =
        store is IHasLiveDisks live ? new(node, driver, live.LiveDisks) : null;

    private readonly ConcurrentDictionary<Guid, GuestSync> _syncs = new();
    private readonly ConcurrentDictionary<ResourceId, TaskCompletionSource> _unreleased = new();
    private ImmutableList<ResourceRecord> _guests = [];
    private ImmutableList<ResourceDefinition> _removed = [];
    private Task _releasing = Task.CompletedTask;
    private long _releasedAt;
    private string? _stamp;
    private bool _isReleaseAwaited;

    // Guests may have been removed while the daemon was down.
    private bool _isReleaseDue = true;

    public IEnumerable<Problem> Problems =>
        _syncs.Values.Select(sync => sync.Problem).OfType<Problem>().Concat(_switches?.Problems ?? [])
            .OrderBy(p => p.Subject, StringComparer.Ordinal);

    private TimeSpan Now => node.Time.GetElapsedTime(0);

    /// <summary>Completes once this node has learned of the guest's removal, and has released it.</summary>
    public Task AwaitReleaseAsync(ResourceId id)
    {
        _isReleaseAwaited = true;
        return _unreleased.GetValueOrDefault(id)?.Task ?? Task.CompletedTask;
    }

    public async Task RunAsync(CancellationToken stop)
    {
        var wasFresh = false;
        var pace = new SyncPace(Now);
        while (true)
        {
            await Task.Delay(_poll, node.Time, stop).ConfigureAwait(false);
            if (HasLocalChanges() || !wasFresh || _isReleaseDue)
                pace = pace with { ChangedAt = Now };
            if (!pace.AsksCrm(Now))
                continue;

            // Taken first, so that a guest's next step sees the update that its last step has committed.
            var busy = _syncs.Where(sync => sync.Value.IsBusy).Select(sync => sync.Key).ToHashSet();
            var (known, hosts) = (_committed.All, _committed.Hosts);
            var isFresh = await _committed.RefreshAsync(stop).ConfigureAwait(false);
            var isUnsettled = busy.Count > 0
                || !ReferenceEquals(known, _committed.All) || !hosts.SequenceEqual(_committed.Hosts);
            pace = pace with { AskedAt = Now, ChangedAt = isUnsettled ? Now : pace.ChangedAt };
            if (isFresh && !pace.VisitsGuests(Now))
                continue;
            pace = pace with { VisitedAt = Now };
            if (isFresh)
                Learn(wasFresh);
            wasFresh = isFresh;
            _switches?.Step(stop);
            if (isFresh)
                _leftovers?.Step(_stamp, _guests.AddRange(_switches!.Guests), stop);

            // Guests are processed independently, so that one whose storage hangs does not delay the others.
            foreach (var guest in _guests.Where(guest => !busy.Contains(guest.Definition.Uuid)))
            {
                _syncs.GetOrAdd(guest.Definition.Uuid, _ => new GuestSync(node, store))
                    .Step(guest, isFresh, DefinitionDuties.NeedsReview(guest, _committed.Hosts), stop);
            }

            // Clones and restored backups inherit the start guard with the definition.
            _isReleaseDue |= store is ISharedDefinitions && node.Time.GetElapsedTime(_releasedAt) >= _copyPoll;
            if (isFresh && _isReleaseDue && _releasing.IsCompleted)
                _releasing = ReleaseAsync(stop);
        }
    }

    private bool HasLocalChanges()
    {
        var (before, wasAwaited) = (_stamp, Interlocked.Exchange(ref _isReleaseAwaited, false));
        _stamp = (store as IDefinitionStamp)?.Stamp();
        return wasAwaited || _stamp is null || _stamp != before;
    }

    private void Learn(bool wasFresh)
    {
        var before = _guests;
        _guests = _committed.All.FindAll(guest =>
            guest.Definition.Driver is { IsFollowed: true } its && its.Name == driver);
        store.Know(_guests.ConvertAll(guest => guest.Definition));
        (store as ISharedDefinitions)?.Know(
            new FenceEvidence(_committed.Hosts, [.. _guests.Where(g => g.AwaySince is not null).Select(g => g.Id)])
            {
                Guests = _guests,
            });
        foreach (var guest in _guests)
            _unreleased.GetOrAdd(guest.Id, _ => new(TaskCreationOptions.RunContinuationsAsynchronously));
        foreach (var gone in before.ExceptBy(_guests.Select(UuidOf), UuidOf))
        {
            _syncs.TryRemove(UuidOf(gone), out _);
            _isReleaseDue = true;

            // If the previous refresh failed, the guest may have moved before it was removed.
            if (wasFresh && gone.LastNode == node.Self)
                _removed = _removed.Add(gone.Definition);
        }

        static Guid UuidOf(ResourceRecord guest) => guest.Definition.Uuid;
    }

    private async Task ReleaseAsync(CancellationToken stop)
    {
        var owned = _removed;
        (_removed, _isReleaseDue, _releasedAt) = ([], false, node.Time.GetTimestamp());
        var removed = _unreleased.Keys.Except(_guests.Select(guest => guest.Id)).ToList();
        try
        {
            foreach (var done in await store.ReleaseAsync(owned, stop).ConfigureAwait(false))
                node.Record(new RecordEvent(EventKinds.GuestDefinition, node.Self.Value, done));
            foreach (var id in removed)
            {
                if (_unreleased.TryRemove(id, out var released))
                    released.SetResult();
            }
        }
        catch (IOException e)
        {
            foreach (var guest in owned)
            {
                var text = $"{guest.Name} may not have been handed back to {driver} in full: {e.Message}";
                node.Record(new RecordEvent(EventKinds.GuestDefinition, guest.Id.ToString(), text));
            }

            // By the next attempt an administrator may have moved them, so they no longer count as owned.
            await Task.Delay(_releaseRetry, node.Time, stop).ConfigureAwait(false);
            _isReleaseDue = true;
        }
    }
}
