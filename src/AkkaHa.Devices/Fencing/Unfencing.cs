using System.Collections.Immutable;
using System.Diagnostics.CodeAnalysis;
using AkkaHa.Core.Decisions.Failures;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;

namespace AkkaHa.Devices.Fencing;

/// <summary>What <see cref="Unfencing"/> needs to know about its host.</summary>
/// <param name="Levels">The fence levels of all nodes.</param>
/// <param name="IsEmptyAsync">Whether no guest runs, and no write is pending.</param>
/// <param name="BootTime">CLOCK_BOOTTIME.</param>
/// <param name="LeaseRequestedAt">When the newest lease that was granted had been requested.</param>
internal sealed record UnfencedHost(
    Func<ImmutableSortedDictionary<NodeName, ImmutableList<ImmutableList<IFenceDevice>>>> Levels,
    Func<Task<bool>> IsEmptyAsync, Func<TimeSpan> BootTime, Func<TimeSpan> LeaseRequestedAt);

/// <summary>
/// Registers this node's key with its reservation devices once per admission, and holds starts until then.
/// </summary>
[SuppressMessage("Design", "CA1001", Justification = "The semaphore has no wait handle.")]
internal sealed class Unfencing(Boot boot, UnfencedHost host, TimeProvider time, Action<string> warn)
{
    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan StartTimeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(50);

    private readonly SemaphoreSlim _updating = new(1);
    private readonly HashSet<(IFenceDevice Device, Session Session)> _registered = [];
    private volatile ClusterState _state = ClusterState.Empty;
    private TimeSpan _registeredAt;
    private string? _lastWarning;

    private List<IFenceDevice> Devices => [.. DevicesOf(boot.Node).Where(device => device.IsReservation)];

    /// <summary>This node's replica has a new committed state.</summary>
    public void Follow(ClusterState committed)
    {
        var before = KeyRegistration.SessionOf(_state, boot);
        _state = committed;
        if (KeyRegistration.SessionOf(committed, boot) != before && Devices.Count > 0)
            _ = UpdateAsync();
    }

    /// <summary>Repeats registrations that have failed or were postponed.</summary>
    public async Task RetryAsync(CancellationToken stop)
    {
        while (true)
        {
            await Task.Delay(RetryInterval, time, stop).ConfigureAwait(false);
            if (Devices.Count > 0)
                await UpdateAsync().ConfigureAwait(false);
        }
    }

    /// <summary>Why a guest could not write to its disks here; null if it may start.</summary>
    /// <param name="orderIndex">The log index of the order to start it, which follows the node's admission.</param>
    /// <param name="stop">Cancels the wait.</param>
    public async Task<string?> RefusalAsync(long orderIndex, CancellationToken stop)
    {
        if (Devices.Count == 0)
            return null;
        await WaitAsync(() => _state.AppliedIndex >= orderIndex, stop).ConfigureAwait(false);
        if (await UpdateAsync().WaitAsync(stop).ConfigureAwait(false) is { } refusal)
            return refusal;
        // The node may have been fenced just before it registered, and still hold its last lease. Voters grant no
        // further one to a fenced node.
        return await WaitAsync(() => host.LeaseRequestedAt() >= _registeredAt, stop).ConfigureAwait(false)
            ? null
            : $"{boot.Node} has got no lease since it registered its reservation key";
    }

    private async Task<string?> UpdateAsync()
    {
        // Not on the thread of the replica's actor.
        await _updating.WaitAsync().ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        try
        {
            if (KeyRegistration.SessionOf(_state, boot) is not { } session)
                return $"{boot.Node} is not admitted";
            _registered.RemoveWhere(done => done.Session != session);
            foreach (var device in Devices.Where(device => !_registered.Contains((device, session))))
            {
                if (await RegisterAsync(device, session).ConfigureAwait(false) is { } refusal)
                    return refusal;
            }

            return null;
        }
        catch (IOException e)
        {
            return $"{boot.Node} cannot register its reservation key: {e.Message}";
        }
        finally
        {
            _updating.Release();
        }
    }

    private async Task<string?> RegisterAsync(IFenceDevice device, Session session)
    {
        var users = host.Levels().Keys.Where(node => DevicesOf(node).Contains(device)).ToList();
        var readings = await Task.WhenAll(users.Select(node => device.StatusAsync(node))).ConfigureAwait(false);
        var keys = users.Where((_, index) => readings[index].State == PowerState.On).ToHashSet();
        var isEmpty = await host.IsEmptyAsync().ConfigureAwait(false);
        var step = KeyRegistration.Decide(_state, boot.Node, isEmpty, keys, users);
        var cause = isEmpty
            ? "another node has no key, and runs guests or an older version"
            : "it runs guests, or has pending writes";
        if (step == KeyStep.Register)
        {
            // Even if its key is there: after a reboot, it is registered for the previous boot's SCSI sessions.
            var outcome = await device.OnAsync(boot.Node).ConfigureAwait(false);
            _registeredAt = host.BootTime();
            step = outcome.IsVerified ? KeyStep.Keep : keys.Count == 0 ? KeyStep.Postpone : KeyStep.Refuse;
            cause = outcome.Detail.TrimEnd('.');
        }

        if (step == KeyStep.Keep)
        {
            _registered.Add((device, session));
            return null;
        }

        var problem = $"{boot.Node} has not registered its key with the fence device '{device.Name}': {cause}";
        if (problem != _lastWarning)
            warn(_lastWarning = problem);
        return step == KeyStep.Refuse ? problem : null;
    }

    private IEnumerable<IFenceDevice> DevicesOf(NodeName node) =>
        host.Levels().GetValueOrDefault(node, []).SelectMany(level => level).Distinct();

    private async Task<bool> WaitAsync(Func<bool> isDone, CancellationToken stop)
    {
        var began = time.GetTimestamp();
        while (!isDone() && time.GetElapsedTime(began) < StartTimeout)
            await Task.Delay(PollInterval, time, stop).ConfigureAwait(false);
        return isDone();
    }
}
