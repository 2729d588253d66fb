using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Diagnostics.CodeAnalysis;
using AkkaHa.Core.Decisions.Failures;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;

namespace AkkaHa.Devices.Fencing;

/// <summary>What <see cref="Unfencing"/> needs to know about its host.</summary>
/// <param name="Levels">The fence levels of all nodes.</param>
/// <param name="IsEmptyAsync">Whether no guest runs, and no write is pending.</param>
/// <param name="IsStarting">Whether a start is under way. It may have no process yet.</param>
/// <param name="BootTime">CLOCK_BOOTTIME.</param>
/// <param name="LeaseRequestedAt">When the newest lease that was granted had been requested.</param>
internal sealed record UnfencedHost(
    Func<ImmutableSortedDictionary<NodeName, ImmutableList<ImmutableList<IFenceDevice>>>> Levels,
    Func<Task<bool>> IsEmptyAsync, Func<bool> IsStarting, Func<TimeSpan> BootTime, Func<TimeSpan> LeaseRequestedAt);

/// <summary>
/// Keeps this node's key on each LUN of its reservation devices, and the LUNs reserved. It refuses starts while the
/// node cannot write. <c>changed</c> is called when a device gets a problem or loses it.
/// </summary>
[SuppressMessage("Design", "CA1001", Justification = "The semaphore has no wait handle.")]
internal sealed class Unfencing(Boot boot, UnfencedHost host, TimeProvider time, Action<string> warn, Action changed)
{
    private const int RetriesPerCheck = 3;

    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(50);

    private readonly SemaphoreSlim _updating = new(1);
    private readonly Lock _passing = new();
    private readonly ConcurrentDictionary<IFenceDevice, bool> _settled = new();
    private readonly HashSet<(IFenceDevice Device, string Lun)> _registered = [];
    private volatile ClusterState _state = ClusterState.Empty;
    private volatile bool _hasStarted;
    private Session? _session;
    private (Session Session, List<IFenceDevice> Devices)? _permit;
    private TimeSpan _registeredAt;
    private List<string> _warnings = [];

    private List<IFenceDevice> Devices => [.. DevicesOf(boot.Node).Where(device => device.IsReservation)];

    /// <summary>This node's replica has a new committed state.</summary>
    public void Follow(ClusterState committed)
    {
        var before = KeyRegistration.SessionOf(_state, boot);
        _state = committed;
        if (KeyRegistration.SessionOf(committed, boot) == before)
            return;
        // A session is admitted only after the starts of the previous one have ended.
        _hasStarted = false;
        if (Devices.Count > 0)
            _ = UpdateAsync(isForStart: false);
    }

    /// <summary>Repeats steps that have failed or were postponed, and looks for lost keys and reservations.</summary>
    public async Task RetryAsync(CancellationToken stop)
    {
        for (var round = 1; ; round++)
        {
            await Task.Delay(RetryInterval, time, stop).ConfigureAwait(false);
            if (round % RetriesPerCheck == 0)
                await CheckSettledAsync().ConfigureAwait(false);
            if (Devices.Count > 0)
                await UpdateAsync(isForStart: false).ConfigureAwait(false);
        }
    }

    /// <summary>Why a guest could not write to its disks here; null if it may start.</summary>
    /// <param name="orderIndex">The log index of the order to start it, which follows the node's admission.</param>
    /// <param name="stop">Cancels the wait.</param>
    public async Task<string?> RefusalAsync(long orderIndex, CancellationToken stop)
    {
        if (Devices.Count == 0)
        {
            // A reload may add a device while this start is under way.
            _hasStarted = true;
            return null;
        }

        await WaitAsync(() => _state.AppliedIndex >= orderIndex, stop).ConfigureAwait(false);
        if (!TryPassWithoutUpdate()
            && await UpdateAsync(isForStart: true).WaitAsync(stop).ConfigureAwait(false) is { } refusal)
            return refusal;
        // The node may have been fenced just before it registered, and still hold its last lease. Voters grant no
        // further one to a fenced node.
        return await WaitAsync(() => host.LeaseRequestedAt() >= _registeredAt, stop).ConfigureAwait(false)
            ? null
            : $"{boot.Node} has got no lease since it registered its reservation key";
    }

    // A LUN may wait for its reservation for days, and one that hangs must not hold up guests on other storages.
    private bool TryPassWithoutUpdate()
    {
        lock (_passing)
        {
            var passes = _permit is var (session, devices)
                && session == KeyRegistration.SessionOf(_state, boot) && devices.SequenceEqual(Devices);
            if (passes)
                _hasStarted = true;
            return passes;
        }
    }

    // The storage's probe and the device's test report a LUN that cannot be read.
    private async Task CheckSettledAsync()
    {
        foreach (var device in _settled.Keys)
        {
            if (!Devices.Contains(device)
                || (await ReadAsync(device, _ => { }).ConfigureAwait(false))
                    .Exists(lun => lun.Writers == LunWriters.Everyone || !lun.Registered.Contains(boot.Node)))
                _settled.TryRemove(device, out _);
        }
    }

    private async Task<string?> UpdateAsync(bool isForStart)
    {
        // Not on the thread of the replica's actor.
        await _updating.WaitAsync().ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        try
        {
            if (KeyRegistration.SessionOf(_state, boot) is not { } session)
                return $"{boot.Node} is not admitted";
            var isJustAdmitted = _session != session;
            if (isJustAdmitted)
            {
                _session = session;
                _registered.Clear();
                _settled.Clear();
            }

            var devices = Devices;
            List<Obstacle> obstacles = [];
            foreach (var device in devices.Where(device => !_settled.ContainsKey(device)))
                obstacles.AddRange(await SettleAsync(device, isJustAdmitted).ConfigureAwait(false));
            Report(obstacles.ConvertAll(obstacle => obstacle.Text));
            var refusal = obstacles.Find(obstacle => obstacle.RefusesStarts)?.Text;
            if (isForStart && refusal is null)
                _hasStarted = true;
            lock (_passing)
                _permit = refusal is null ? (session, devices) : null;
            return refusal;
        }
        finally
        {
            _updating.Release();
        }
    }

    private async Task<List<Obstacle>> SettleAsync(IFenceDevice device, bool isJustAdmitted)
    {
        string? readError = null, commandError = null;
        var users = host.Levels().Keys.Where(node => DevicesOf(node).Contains(device)).ToList();
        var steps = await DecideAsync().ConfigureAwait(false);
        foreach (var step in (KeyStep[])[KeyStep.Register, KeyStep.Reserve])
        {
            var due = steps.FindAll(each => each.Step == step);
            // A node whose key was removed by a fence may still believe that it is admitted, but gets no lease.
            if (due.Count == 0 || !(isJustAdmitted || await GetsLeaseAsync().ConfigureAwait(false)))
                continue;
            foreach (var (lun, _) in due)
                await ChangeAsync(device, lun.Lun, step, error => commandError = error).ConfigureAwait(false);
            steps = await DecideAsync().ConfigureAwait(false);
        }

        var rule = new KeyRegistration(_state, boot.Node, users);
        var failure = commandError is null ? "" : $" ({commandError})";
        List<Obstacle> obstacles =
        [
            .. from each in steps
               where each.Step != KeyStep.Keep
               select Of(Describe(each.Step, each.Lun, rule) + failure, KeyRegistration.IsCutOff(each.Lun, boot.Node)),
        ];
        // An unreadable LUN refuses nothing: one mistyped path would otherwise stop all starts in the cluster.
        if (readError is not null)
            obstacles.Add(Of(readError, refusesStarts: false));
        if (obstacles.Count == 0)
            _settled[device] = true;
        return obstacles;

        Obstacle Of(string cause, bool refusesStarts) =>
            new($"the fence device '{device.Name}' is not ready on {boot.Node}: {cause}", refusesStarts);

        async Task<List<(LunKeys Lun, KeyStep Step)>> DecideAsync()
        {
            var luns = await ReadAsync(device, error => readError = error).ConfigureAwait(false);
            var isEmpty = await IsEmptyAsync(error => readError = error).ConfigureAwait(false);
            var now = new KeyRegistration(_state, boot.Node, users);
            return luns.ConvertAll(lun => (lun, now.Decide(lun, isEmpty, _registered.Contains((device, lun.Lun)))));
        }
    }

    /// <summary>The LUNs that can be read.</summary>
    private static async Task<List<LunKeys>> ReadAsync(IFenceDevice device, Action<string> onError)
    {
        var (luns, stop) = (device.Luns!, CancellationToken.None);
        List<LunKeys> read = [];
        await TryAsync(onError, async () =>
        {
            foreach (var lun in await luns.ListAsync(stop).ConfigureAwait(false))
            {
                await TryAsync(onError, async () => read.Add(await luns.ReadAsync(lun, stop).ConfigureAwait(false)))
                    .ConfigureAwait(false);
            }
        }).ConfigureAwait(false);
        return read;
    }

    private async Task ChangeAsync(IFenceDevice device, string lun, KeyStep step, Action<string> onError)
    {
        var (luns, stop) = (device.Luns!, CancellationToken.None);
        if (step == KeyStep.Reserve)
        {
            await TryAsync(onError, () => luns.ReserveAsync(lun, stop)).ConfigureAwait(false);
            return;
        }

        // A target may register the key and still report an error, as LIO does if it cannot save it.
        await TryAsync(onError, () => luns.RegisterAsync(lun, stop)).ConfigureAwait(false);
        _registered.Add((device, lun));
        _registeredAt = host.BootTime();
    }

    // From here on, starts wait for this update. Until one has passed, those that are under way can be ignored.
    private async Task<bool> IsEmptyAsync(Action<string> onError)
    {
        lock (_passing)
            _permit = null;
        var isEmpty = false;
        if (!(_hasStarted && host.IsStarting()))
            await TryAsync(onError, async () => isEmpty = await host.IsEmptyAsync().ConfigureAwait(false))
                .ConfigureAwait(false);
        return isEmpty;
    }

    private Task<bool> GetsLeaseAsync()
    {
        var now = host.BootTime();
        return WaitAsync(() => host.LeaseRequestedAt() >= now, CancellationToken.None);
    }

    private static async Task TryAsync(Action<string> onError, Func<Task> call)
    {
        try
        {
            await call().ConfigureAwait(false);
        }
        catch (IOException e)
        {
            onError(e.Message);
        }
    }

    private static string Describe(KeyStep step, LunKeys lun, KeyRegistration rule) => step switch
    {
        KeyStep.Register => $"it has not registered its key on {lun.Lun} yet",
        KeyStep.Reserve => $"it has not reserved {lun.Lun} yet",
        KeyStep.AwaitEmpty => $"it has no key on {lun.Lun}, and registers only without guests and pending writes",
        KeyStep.AwaitOtherKeys =>
            $"{lun.Lun} is not reserved, because that would cut off {string.Join(", ", rule.WouldCutOff(lun))}",
        _ => throw new InvariantViolation($"{step} is no obstacle"),
    };

    private void Report(List<string> warnings)
    {
        if (warnings.SequenceEqual(_warnings))
            return;
        foreach (var warning in warnings.Except(_warnings))
            warn(warning);
        _warnings = warnings;
        changed();
    }

    private IEnumerable<IFenceDevice> DevicesOf(NodeName node) =>
        host.Levels().GetValueOrDefault(node, []).SelectMany(level => level).Distinct();

    private async Task<bool> WaitAsync(Func<bool> isDone, CancellationToken stop)
    {
        var began = time.GetTimestamp();
        while (!isDone() && time.GetElapsedTime(began) < WaitTimeout)
            await Task.Delay(PollInterval, time, stop).ConfigureAwait(false);
        return isDone();
    }

    private sealed record Obstacle(string Text, bool RefusesStarts);
}
