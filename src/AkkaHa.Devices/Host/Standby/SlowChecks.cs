using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Host.Standby;

/// <summary>
/// Runs checks that take seconds one after the other, and remembers their findings, so that they hold up no pass over
/// all guests. A check that has not ended yet has found nothing.
/// </summary>
internal sealed class SlowChecks(TimeProvider time)
{
    private static readonly TimeSpan _wait = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan _inconclusiveLifetime = TimeSpan.FromMinutes(5);

    private readonly Dictionary<string, Entry> _entries = [];
    private readonly Lock _changing = new();

    private sealed record Outcome(string? Finding, long At, TimeSpan Lifetime);

    private sealed record Entry(string Stamp, Task<Outcome> Run, string? Earlier);

    /// <summary>Completes when the checks that were asked for so far have ended.</summary>
    public Task Idle { get; private set; } = Task.CompletedTask;

    /// <param name="key">Identifies the question.</param>
    /// <param name="stamp">A value that changes when the answer may have changed.</param>
    /// <param name="lifetime">How long a result holds, by its finding.</param>
    /// <param name="check">Returns the finding, or throws an <see cref="IOException"/> if it cannot tell.</param>
    public async Task<string?> FindingAsync(
        string key, string stamp, Func<string?, TimeSpan> lifetime, Func<Task<string?>> check)
    {
        Entry? entry;
        var startsNow = false;
        lock (_changing)
        {
            var known = _entries.GetValueOrDefault(key);
            if ((entry = known) is null || (entry.Run.IsCompleted && (entry.Stamp != stamp || HasExpired(entry))))
            {
                foreach (var (unused, _) in _entries.Where(each => HasExpired(each.Value, lifetimes: 2)).ToList())
                    _entries.Remove(unused);
                startsNow = Idle.IsCompleted;
                var earlier = known is null ? null : FindingOf(known);
                entry = _entries[key] = new(stamp, RunAsync(Idle, lifetime, check), earlier);
                Idle = entry.Run;
            }
        }

        if (startsNow)
            await entry.Run.IsCompletedWithinAsync(_wait, time).ConfigureAwait(false);
        return FindingOf(entry);
    }

    private static string? FindingOf(Entry entry) => entry.Run.IsCompleted ? entry.Run.Result.Finding : entry.Earlier;

    private bool HasExpired(Entry entry, int lifetimes = 1) =>
        entry.Run.IsCompleted && time.GetElapsedTime(entry.Run.Result.At) >= lifetimes * entry.Run.Result.Lifetime;

    private async Task<Outcome> RunAsync(Task before, Func<string?, TimeSpan> lifetime, Func<Task<string?>> check)
    {
        await before.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        try
        {
            var finding = await check().ConfigureAwait(false);
            return new(finding, time.GetTimestamp(), lifetime(finding));
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            // A check that is broken must not keep a guest off this host.
            return new(null, time.GetTimestamp(), _inconclusiveLifetime);
        }
    }
}
