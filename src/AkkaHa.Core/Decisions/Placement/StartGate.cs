using AkkaHa.Core.Model;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions.Placement;

/// <summary>
/// Finds what a resource waits for although a node could run it: its dependencies, its start delay, or the start of a
/// guest with a lower boot order. Every wait ends, with the awaited event or a deadline. This only orders starts;
/// <see cref="ResourceRecord.MayStartOn"/> decides whether one is safe.
/// </summary>
internal sealed class StartGate
{
    private readonly ClusterState _state;
    private readonly Observations _seen;
    private readonly List<(ResourceRecord Guest, DateTimeOffset Until)> _startupDelays = [];
    private ResourceRecord? _lowest;

    public StartGate(ClusterState state, Observations seen)
    {
        _state = state;
        _seen = seen;
        foreach (var (_, resource) in state.Resources)
        {
            if (resource.Actual == ActualState.Starting)
                Hold(resource);
            if (resource is { Actual: ActualState.Started, StartedAt: { } at, Definition.Driver.Startup.Up: var up }
                && IsAhead(at + up, up))
                _startupDelays.Add((resource, at + up));
        }
    }

    /// <summary>Makes guests with a higher boot order wait for a resource that is about to start.</summary>
    public void Hold(ResourceRecord resource)
    {
        if (OrderOf(resource) is { } order && (_lowest is null || order < OrderOf(_lowest)))
            _lowest = resource;
    }

    /// <summary>What the resource waits for; null if it may start.</summary>
    public StartBlocker? WaitsFor(ResourceRecord resource)
    {
        var definition = resource.Definition;
        foreach (var (earlier, until) in _startupDelays)
        {
            if (OrderOf(resource) > OrderOf(earlier))
                return Wait($"the startup delay of {earlier.Id} lasts until {until:yyyy-MM-dd HH:mm:ss} UTC", until);
        }

        if (_lowest is not null && OrderOf(resource) > OrderOf(_lowest))
            return Wait($"it waits for {_lowest.Id}, which has the lower boot order {OrderOf(_lowest)}");
        if (definition.After.IsEmpty && definition.StartDelay <= TimeSpan.Zero)
            return null;
        if (resource.WaitsSince is not { } since)
            return Wait($"it waits for its start dependencies");
        var free = since;
        foreach (var id in definition.After)
        {
            if (!_state.Resources.TryGetValue(id, out var other) || !other.IsWanted)
                continue;
            if (IsReady(other))
            {
                free = other.StartedAt is { } at && at > free ? at : free;
                continue;
            }

            var limit = Later(since, other.Actual == ActualState.Started ? other.StartedAt : null) + definition.ReadinessTimeout;
            if (IsAhead(limit, definition.ReadinessTimeout))
                return Wait($"it waits for {id}, which is not ready yet, until {limit:yyyy-MM-dd HH:mm:ss} UTC", limit);
        }

        var start = free + definition.StartDelay;
        return IsAhead(start, definition.StartDelay)
            ? Wait($"its start delay lasts until {start:yyyy-MM-dd HH:mm:ss} UTC", start)
            : null;

        StartBlocker Wait(FormattableString text, DateTimeOffset? until = null) =>
            new(BlockerKind.StartOrder, resource.Id)
            {
                Detail = FormattableString.Invariant(text),
                TimeLeft = until - _seen.Clock,
            };
    }

    private static int? OrderOf(ResourceRecord resource) => PlatformStartup.OrderOf(resource.Definition);

    private bool IsReady(ResourceRecord resource)
    {
        if (resource.Actual is not (ActualState.Started or ActualState.Migrating))
            return false;
        return resource.Owner is not { } owner || !_state.Nodes.TryGetValue(owner.Node, out var node)
            || _seen.ReportOf(node)?.Of(resource.Id) is not { IsStartingUp: true };
    }

    /// <summary>
    /// Whether a deadline is in the future. If it is further away than the whole wait, the clock was set back.
    /// </summary>
    private bool IsAhead(DateTimeOffset time, TimeSpan wait) => time > _seen.Clock && time - _seen.Clock <= wait;

    private static DateTimeOffset Later(DateTimeOffset one, DateTimeOffset? other) => other is { } later && later > one ? later : one;
}
