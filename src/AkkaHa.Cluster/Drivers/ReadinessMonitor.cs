using System.Collections.Immutable;
using AkkaHa.Cluster.Lrm;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Devices.Host;
using AkkaHa.Devices.Host.Hypervisors;
using AkkaHa.Devices.Host.Migration;

namespace AkkaHa.Cluster.Drivers;

/// <summary>Keeps checking whether this node could start each guest.</summary>
internal sealed class ReadinessMonitor(
    DriverContext node, IVmHost host, FingerprintMonitor? disks, ILiveMoveCheck? liveMoves)
{
    // A failed check keeps a guest off this node, so it is repeated at every poll.
    private static readonly TimeSpan _poll = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan _recheck = TimeSpan.FromSeconds(20);

    // A failover needs the CPUs and the hypervisor itself.
    private static readonly TimeSpan _recheckDuringStarts = TimeSpan.FromMinutes(1);

    private readonly CommittedGuests _guests = new(node, includesAll: true);
    private readonly Dictionary<ResourceId, long> _passed = [];
    private long? _checkedAt;

    public ImmutableSortedDictionary<ResourceId, string> CannotRun { get; private set; } =
        ImmutableSortedDictionary<ResourceId, string>.Empty;

    public ImmutableSortedDictionary<ResourceId, string> CannotReceive { get; private set; } =
        ImmutableSortedDictionary<ResourceId, string>.Empty;

    /// <inheritdoc cref="StandbyStatus.Doubts" />
    public ImmutableSortedDictionary<ResourceId, string> Doubts { get; private set; } = StandbyStatus.None.Doubts;

    /// <inheritdoc cref="StandbyStatus.CheckAge" />
    public TimeSpan? CheckAge => StandbyStatus.Rounded(_checkedAt is { } at ? node.Time.GetElapsedTime(at) : null);

    /// <inheritdoc cref="IDriverReports.IsInDoubt" />
    public Func<ResourceId, bool> IsInDoubt { get; init; } = _ => false;

    public ImmutableList<ResourceRecord> Guests => _guests.All;

    /// <summary>While this returns true, earlier passed checks do not count.</summary>
    public Func<bool> IsPlatformDown { get; init; } = () => false;

    public async Task RunAsync(CancellationToken stop)
    {
        var clearedAt = node.Time.GetTimestamp();
        while (true)
        {
            await Task.Delay(_poll, node.Time, stop).ConfigureAwait(false);
            await _guests.RefreshAsync(stop).ConfigureAwait(false);
            var isStarting = _guests.All.Exists(guest => guest.Actual == ActualState.Starting);
            var interval = isStarting ? _recheckDuringStarts : _recheck;
            if (node.Time.GetElapsedTime(clearedAt) >= interval || IsPlatformDown())
            {
                disks?.Expire();
                _passed.Clear();
                clearedAt = node.Time.GetTimestamp();
            }

            await CheckAsync(stop).ConfigureAwait(false);
        }
    }

    private async Task CheckAsync(CancellationToken stop)
    {
        var due = _guests.All.FindAll(guest => _passed.GetValueOrDefault(guest.Id, -1) != guest.ChangedIndex);
        try
        {
            if (disks is not null)
                await disks.UpdateAsync(_guests.All).WaitAsync(stop).ConfigureAwait(false);
            var definitions = due.ConvertAll(guest => VmDefinitions.Of(guest.Definition));
            var findings = await host.CheckAsync(definitions, stop).WaitAsync(stop).ConfigureAwait(false);
            var certain = findings.RemoveRange(findings.Keys.Where(IsInDoubt));
            (CannotRun, Doubts, _checkedAt) = (certain, findings.RemoveRange(certain.Keys), node.Time.GetTimestamp());
            if (liveMoves is not null)
            {
                var found = await liveMoves.CheckLiveMovesAsync(definitions).WaitAsync(stop).ConfigureAwait(false);
                var skipped = _guests.All.Select(guest => guest.Id).Except(due.Select(guest => guest.Id)).ToHashSet();
                CannotReceive = CannotReceive.Where(known => skipped.Contains(known.Key)).Concat(found)
                    .ToImmutableSortedDictionary();
            }

            foreach (var guest in due.Where(guest => !findings.ContainsKey(guest.Id)))
                _passed[guest.Id] = guest.ChangedIndex;
        }
        catch (Exception e) when (e is not OutOfMemoryException && !stop.IsCancellationRequested)
        {
            // A check that is broken must not prevent a failover.
            (CannotRun, Doubts) = (CannotRun.Clear(), Doubts.Clear());
        }
    }
}
