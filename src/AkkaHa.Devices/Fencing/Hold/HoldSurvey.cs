using AkkaHa.Core.Model;
using AkkaHa.Devices.Fencing.Watchdog;
using AkkaHa.Devices.Inventory;

namespace AkkaHa.Devices.Fencing.Hold;

/// <summary>
/// Finds out in advance whether a hold would leave a guest out. Inspecting a process is costly, so each result is kept
/// for a while.
/// </summary>
internal sealed class HoldSurvey(FeederSettings settings, TimeProvider time)
{
    // A device or a disk can be attached to a running guest.
    private static readonly TimeSpan PassedFor = TimeSpan.FromMinutes(1);

    // A container that is starting cannot be held yet.
    private static readonly TimeSpan FailedFor = TimeSpan.FromSeconds(10);

    // A permit names a guest before it has a process. One that a script runs never gets a known one.
    private static readonly TimeSpan StartTime = TimeSpan.FromSeconds(5);

    private enum Finding { NoProcessYet, Holdable, Unholdable }

    /// <summary>A finding, with the times at which it was first and last made.</summary>
    private sealed record Result(Finding Finding, long Since, long At);

    private readonly Lock _lock = new();
    private readonly Dictionary<ResourceId, Result> _results = [];
    private readonly Lazy<bool> _canFilter = new(() => StorageFilter.Problem() is null);

    /// <summary>Takes the place of the processes in a test.</summary>
    internal Func<Dictionary<ResourceId, HoldCheck>>? Inspection { get; init; }

    public bool CanHoldAll(IReadOnlySet<ResourceId> guests)
    {
        lock (_lock)
        {
            foreach (var gone in _results.Keys.Where(id => !guests.Contains(id)).ToList())
                _results.Remove(gone);
            if (guests.Where(IsDue).ToHashSet() is { Count: > 0 } due)
                Inspect(due);
            return _results.Values.All(result => result.Finding != Finding.Unholdable);
        }
    }

    private bool IsDue(ResourceId id) => !_results.TryGetValue(id, out var last) || last.Finding switch
    {
        // A QEMU that is starting has no disk open yet. So the interval begins short, and doubles.
        Finding.Holdable => time.GetElapsedTime(last.At) is var age
            && (age >= PassedFor || age > time.GetElapsedTime(last.Since, last.At)),
        Finding.Unholdable => time.GetElapsedTime(last.At) >= FailedFor,
        _ => true,
    };

    private void Inspect(HashSet<ResourceId> guests)
    {
        var checks = Inspection?.Invoke() ?? Checks(guests);
        var now = time.GetTimestamp();
        foreach (var id in guests)
        {
            if (checks.TryGetValue(id, out var check))
            {
                var isHoldable = check.Obstacle is null && (!check.NeedsFilter || _canFilter.Value);
                Note(id, isHoldable ? Finding.Holdable : Finding.Unholdable, now);
            }
            else if (!_results.TryGetValue(id, out var last) || last.Finding == Finding.Holdable)
            {
                Note(id, Finding.NoProcessYet, now);
            }
            else if (time.GetElapsedTime(last.At) >= StartTime)
            {
                Note(id, Finding.Unholdable, now);
            }
        }
    }

    private void Note(ResourceId id, Finding finding, long now) => _results[id] =
        new(finding, _results.TryGetValue(id, out var last) && last.Finding == finding ? last.Since : now, now);

    private Dictionary<ResourceId, HoldCheck> Checks(HashSet<ResourceId> guests)
    {
        Dictionary<ResourceId, HoldCheck> checks = [];
        try
        {
            var vms = Platforms.VmsIn(settings.RunDirectory, settings.LibvirtUri, time);
            foreach (var vm in vms.Where(vm => guests.Contains(vm.Id)))
                checks[vm.Id] = HoldCheck.Of(vm.Process);
            foreach (var container in Platforms.ContainersIn(settings.RunDirectory).Where(c => guests.Contains(c.Id)))
                checks[container.Id] = ContainerCheck.Of(container);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The feeder would not find the others either.
        }

        return checks;
    }
}
