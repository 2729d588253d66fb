using System.Text.Json.Nodes;
using System.Threading.Channels;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Events;

/// <summary>
/// Delivers alerts through one channel, and retries those that fail, also after a restart. It belongs to the process,
/// because the actor system ends with the network failure that also keeps an alert from leaving.
/// </summary>
internal sealed class AlertOutbox(NodeName node, IAlert channel, string file, TimeProvider time, Action<string> warn)
{
    private const int MaxPending = 200;

    private static readonly TimeSpan FirstRetry = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan LongestRetry = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan MaxAge = TimeSpan.FromDays(1);

    private readonly Channel<StoredEvent> _incoming = System.Threading.Channels.Channel.CreateUnbounded<StoredEvent>();

    private int _untried;

    /// <summary>Whether an alert has not been tried yet.</summary>
    public bool IsBusy => Volatile.Read(ref _untried) > 0;

    /// <summary>A reload replaces it, so that a corrected address gets the waiting alerts. Null discards them.</summary>
    public IAlert? Channel { get; set; } = channel;

    /// <summary>Why alerts are waiting; null if none is.</summary>
    public string? Failure { get; private set; }

    public void Add(StoredEvent alert)
    {
        Interlocked.Increment(ref _untried);
        _incoming.Writer.TryWrite(alert);
    }

    public async Task RunAsync(CancellationToken stop)
    {
        var saved = HintFile.Read(file);
        var (pending, pause, saving) = (Parse(saved), FirstRetry, Task.CompletedTask);
        while (!stop.IsCancellationRequested)
        {
            var retried = pending.Count;
            while (_incoming.Reader.TryRead(out var alert))
                pending.Add(alert);
            var added = pending.Count - retried;
            pending = await DeliverAsync(pending).ConfigureAwait(false);
            // Not awaited: the alert about a hung data disk must still leave.
            if (Format(pending) is var text && text != saved)
                saving = SaveAsync(saving, saved = text);
            Interlocked.Add(ref _untried, -added);

            using var retry = new CancellationTokenSource(pending.Count > 0 ? pause : Timeout.InfiniteTimeSpan, time);
            using var wake = CancellationTokenSource.CreateLinkedTokenSource(stop, retry.Token);
            Task arrival = _incoming.Reader.WaitToReadAsync(wake.Token).AsTask();
            await arrival.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            pause = !retry.IsCancellationRequested ? FirstRetry : 2 * pause < LongestRetry ? 2 * pause : LongestRetry;
        }
    }

    // Every alert is tried, so that one which the receiver always rejects holds up no other.
    private async Task<List<StoredEvent>> DeliverAsync(List<StoredEvent> alerts)
    {
        List<StoredEvent> failed = [];
        foreach (var (index, alert) in alerts.Index())
        {
            if (await TryAsync(alert).ConfigureAwait(false) is not { } problem)
                continue;
            var givesUp = alerts.Count - index > MaxPending || time.GetUtcNow() - alert.At > MaxAge;
            if (givesUp || problem != Failure)
                warn($"{node}: {(givesUp ? "dropped" : "will retry")} the alert {alert.Kind} {alert.Subject}: {problem}");
            Failure = problem;
            if (!givesUp)
                failed.Add(alert);
        }

        Failure = failed.Count > 0 ? Failure : null;
        return failed;
    }

    private async Task<string?> TryAsync(StoredEvent alert)
    {
        try
        {
            return Channel is { } current ? await current.RaiseAsync(node, alert).ConfigureAwait(false) : null;
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            return e.Message;
        }
    }

    private async Task SaveAsync(Task previous, string text)
    {
        await previous.ConfigureAwait(false);
        await HintFile.WriteAsync(file, text).ConfigureAwait(false);
    }

    private static string Format(List<StoredEvent> alerts) => alerts.Count == 0
        ? ""
        : new JsonArray([.. alerts.Select(a => new JsonArray(a.At, a.Kind, a.Subject, a.Text))]).ToJsonString();

    private List<StoredEvent> Parse(string text)
    {
        try
        {
            return [.. (text.Length == 0 ? [] : JsonNode.Parse(text)!.AsArray()).Select(a => new StoredEvent(
                0, (DateTimeOffset)a![0]!, (string)a[1]!, (string)a[2]!, (string)a[3]!, default, ""))];
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            warn($"{node}: the undelivered alerts in {file} cannot be read: {e.Message}");
            return [];
        }
    }
}
