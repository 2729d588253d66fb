using System.Collections.Immutable;
using System.Text.Json.Nodes;
using System.Threading.Channels;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Problems;
using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Events;

/// <summary>
/// Delivers alerts through one channel, and retries those that fail, also after a restart. It belongs to the process,
/// because the actor system ends with the network failure that also keeps an alert from leaving.
/// </summary>
internal sealed class AlertOutbox(
    NodeName node, string name, IAlert channel, string file, TimeProvider time, Action<string> warn)
{
    private const int MaxPending = 200;

    private static readonly TimeSpan FirstRetry = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan LongestRetry = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan MaxAge = TimeSpan.FromDays(1);

    private readonly Channel<bool> _changes = System.Threading.Channels.Channel.CreateUnbounded<bool>();

    private ImmutableList<OwedAlert> _pending = [];
    private int _untried;

    /// <summary>How long the previous daemon's alerts wait for word that another node has taken them over.</summary>
    public TimeSpan RestoredDelay { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>Whether an alert has not been tried yet.</summary>
    public bool IsBusy => Volatile.Read(ref _untried) > 0;

    /// <summary>A reload replaces it, so that a corrected address gets the waiting alerts. Null discards them.</summary>
    public IAlert? Channel { get; set; } = channel;

    public string Cluster { get; set; } = "";

    /// <summary>Why alerts are waiting; null if none is.</summary>
    public string? Failure { get; private set; }

    public ImmutableList<OwedAlert> Pending => Volatile.Read(ref _pending);

    public void Add(OwedAlert alert) => Change(pending => pending.Add(alert));

    public void Withdraw(OwedAlert alert)
    {
        if (Pending.Contains(alert))
            Change(pending => pending.Remove(alert));
    }

    public async Task RunAsync(CancellationToken stop)
    {
        var saved = HintFile.Read(file);
        var (restored, began, pause, saving) = (Parse(saved), time.GetTimestamp(), FirstRetry, Task.CompletedTask);
        ImmutableInterlocked.Update(ref _pending, pending => pending.InsertRange(0, restored));
        while (!stop.IsCancellationRequested)
        {
            var changes = 0;
            while (_changes.Reader.TryRead(out _))
                changes++;
            var isHeld = time.GetElapsedTime(began) < RestoredDelay;
            await DeliverAsync(isHeld ? Pending.RemoveRange(restored) : Pending).ConfigureAwait(false);
            // Not awaited: the alert about a hung data disk must still leave.
            if (Format(Pending) is var text && text != saved)
                saving = SaveAsync(saving, saved = text);
            Interlocked.Add(ref _untried, -changes);

            using var retry = new CancellationTokenSource(Pending.IsEmpty ? Timeout.InfiniteTimeSpan : pause, time);
            using var wake = CancellationTokenSource.CreateLinkedTokenSource(stop, retry.Token);
            Task arrival = _changes.Reader.WaitToReadAsync(wake.Token).AsTask();
            await arrival.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            pause = !retry.IsCancellationRequested ? FirstRetry : 2 * pause < LongestRetry ? 2 * pause : LongestRetry;
        }
    }

    private void Change(Func<ImmutableList<OwedAlert>, ImmutableList<OwedAlert>> change)
    {
        Interlocked.Increment(ref _untried);
        ImmutableInterlocked.Update(ref _pending, change);
        _changes.Writer.TryWrite(true);
    }

    // Every alert is tried, so that one which the receiver always rejects holds up no other. Only an alert with the
    // same key waits for it, or the receiver would see an outage begin after its end.
    private async Task DeliverAsync(ImmutableList<OwedAlert> alerts)
    {
        Dictionary<string, string> failed = [];
        foreach (var (index, alert) in alerts.Index().Where(each => Pending.Contains(each.Item)))
        {
            var problem = failed.GetValueOrDefault(alert.Key) ?? await TryAsync(alert).ConfigureAwait(false);
            var givesUp = alerts.Count - index > MaxPending || time.GetUtcNow() - alert.At > MaxAge;
            if (problem is not null && (givesUp || problem != Failure))
                warn($"{node}: {(givesUp ? "dropped" : "will retry")} the alert {alert.Kind} {alert.Subject}: {problem}");
            Failure = problem ?? Failure;
            if (problem is null || givesUp)
                ImmutableInterlocked.Update(ref _pending, pending => pending.Remove(alert));
            else
                failed[alert.Key] = problem;
        }

        Failure = failed.Count > 0 ? Failure : null;
    }

    private async Task<string?> TryAsync(OwedAlert alert)
    {
        try
        {
            var named = StoredEvent.Of(alert) with { Cluster = Cluster };
            return Channel is { } current ? await current.RaiseAsync(node, named).ConfigureAwait(false) : null;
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

    private static string Format(ImmutableList<OwedAlert> alerts) => alerts.IsEmpty
        ? ""
        : new JsonArray([.. alerts.Select(a => new JsonArray(a.At, a.Kind, a.Subject, a.Text, a.Key, (int)a.Severity))])
            .ToJsonString();

    private List<OwedAlert> Parse(string text)
    {
        try
        {
            return [.. (text.Length == 0 ? [] : JsonNode.Parse(text)!.AsArray()).Select(a => Parse(a!.AsArray()))];
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            warn($"{node}: the undelivered alerts in {file} cannot be read: {e.Message}");
            return [];
        }
    }

    // 0.5.0 wrote the first four fields.
    private OwedAlert Parse(JsonArray fields)
    {
        var (kind, subject) = ((string)fields[1]!, (string)fields[2]!);
        return new(
            node, name, (DateTimeOffset)fields[0]!, kind, subject, (string)fields[3]!,
            (string?)fields.ElementAtOrDefault(4) ?? OwedAlert.KeyOf(kind, subject),
            (Severity?)(int?)fields.ElementAtOrDefault(5) ?? Severity.Warning);
    }
}
