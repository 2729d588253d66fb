using AkkaHa.Core.Node;

namespace AkkaHa.Devices.Fencing.Sbd;

/// <summary>An observation that a node made on its SBD disks.</summary>
internal abstract record SbdSight
{
    /// <summary>
    /// This node's mailbox holds a command. A fence command must be obeyed at once, and the watcher does not clear it.
    /// </summary>
    public sealed record Ordered(SbdMessage Message, string Disk) : SbdSight;

    /// <summary>The set of readable disks has changed.</summary>
    /// <param name="Readable">Disks that were read.</param>
    /// <param name="HasMajority">Whether they are a strict majority, which the node needs to receive messages.</param>
    /// <param name="Problems">One sentence for each disk that could not be read.</param>
    public sealed record Health(int Readable, bool HasMajority, IReadOnlyList<string> Problems) : SbdSight;
}

/// <summary>
/// Polls this node's mailbox on every disk. A command from before this boot is cleared at the start, unless guests are
/// already running, as after a daemon restart. In that case it is obeyed.
/// </summary>
internal sealed class SbdWatcher(SbdSettings settings, TimeProvider time, Action<SbdSight> onObservation)
{
    private static readonly TimeSpan PauseWithoutHeader = TimeSpan.FromSeconds(1);

    private readonly Lock _reportLock = new();
    private readonly Dictionary<string, string?> _problems = new(StringComparer.Ordinal);
    private string? _lastReported;

    /// <summary>
    /// Polls until cancelled. The callback runs on the watcher's own tasks, and must only forward the observation.
    /// </summary>
    /// <param name="hasLiveGuests">
    /// Whether guests were running when polling began. It also applies to a disk that becomes readable later, whose
    /// content is as old as that of the others.
    /// </param>
    /// <param name="cancellationToken">Stops polling.</param>
    public Task RunAsync(Task<bool> hasLiveGuests, CancellationToken cancellationToken) =>
        // Disks are polled independently, so that a hung one does not delay a message on another.
        Task.WhenAll(settings.Disks.Select(
            path => WatchAsync(new SbdDisk(path, settings.IoTimeout, time), hasLiveGuests, cancellationToken)));

    private async Task WatchAsync(SbdDisk disk, Task<bool> hasLiveGuests, CancellationToken cancellationToken)
    {
        var pause = PauseWithoutHeader;
        int? slotIndex = null;
        var isFirst = true;
        while (!cancellationToken.IsCancellationRequested)
        {
            try
            {
                // Header, slot and mailbox are reread each time, because a disk may be replaced or reformatted.
                pause = (await disk.ReadHeaderAsync(cancellationToken).ConfigureAwait(false)).Loop;
                var slot = await OwnSlotAsync(disk, slotIndex, cancellationToken).ConfigureAwait(false);
                slotIndex = slot.Index;
                var act = Sentry.Judge(
                    slot.Message.Command, isFirst, isFirst && await hasLiveGuests.ConfigureAwait(false));
                await ActAsync(disk, slot, act, cancellationToken).ConfigureAwait(false);
                isFirst = false;
                ReportHealth(disk, null);
            }
            catch (Exception e) when (e is IOException or TimeoutException)
            {
                ReportHealth(disk, e.Message);
            }
            catch (OperationCanceledException)
            {
                return;
            }
            await Task.Delay(pause, time, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task<SbdSlot> OwnSlotAsync(SbdDisk disk, int? slotIndex, CancellationToken cancellationToken) =>
        slotIndex is { } index
        && await disk.ReadSlotAsync(index, cancellationToken).ConfigureAwait(false) is { } known
        && known.Node.Equals(settings.Self.Value, StringComparison.OrdinalIgnoreCase)
            ? known
            : await disk.AllocateAsync(settings.Self.Value, cancellationToken).ConfigureAwait(false);

    private async Task ActAsync(SbdDisk disk, SbdSlot slot, SentryAct act, CancellationToken cancellationToken)
    {
        if (act is SentryAct.Mention or SentryAct.Obey)
            onObservation(new SbdSight.Ordered(slot.Message, disk.Path));
        if (act is SentryAct.Mention or SentryAct.Forget)
            await disk.SendAsync(slot.Index, new SbdMessage(SbdCommand.Clear, settings.Self.Value), cancellationToken)
                .ConfigureAwait(false);
    }

    private void ReportHealth(SbdDisk disk, string? problem)
    {
        SbdSight.Health health;
        lock (_reportLock)
        {
            _problems[disk.Path] = problem;
            var problems = _problems.Values.OfType<string>().ToList();
            var all = string.Join('\n', problems);
            if (_problems.Count < settings.Disks.Count || all == _lastReported)
                return;
            _lastReported = all;
            var readable = settings.Disks.Count - problems.Count;
            health = new SbdSight.Health(readable, readable >= settings.Majority, problems);
        }
        onObservation(health);
    }
}
