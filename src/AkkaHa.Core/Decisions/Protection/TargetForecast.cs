using AkkaHa.Core.Model;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions.Protection;

/// <summary>The target of each guest if its own node failed, and the inputs that it was computed from.</summary>
internal sealed class TargetForecast(ClusterState state, Observations seen, PlacementSettings settings)
{
    // Replicas and rehearsals age without any change.
    private static readonly TimeSpan MaxAge = TimeSpan.FromSeconds(30);

    // A large cluster that keeps changing, as in a failover, must not spend its CRM's time on forecasts.
    private static readonly TimeSpan PausePerHundredGuests = TimeSpan.FromSeconds(0.2);

    private readonly (ClusterState State, Observations Seen, PlacementSettings Settings) _inputs =
        (state, seen, settings);

    public TimeSpan At => _inputs.Seen.Now;

    public IReadOnlyDictionary<ResourceId, CheckedTarget> Targets { get; } =
        new TargetCheck(state, seen, settings).OfEachNode();

    public IReadOnlyDictionary<ResourceId, CheckedTarget> ZoneTargets { get; } =
        state.Zones.IsEmpty ? [] : new TargetCheck(state, seen, settings).OfEachZone();

    /// <summary>Returns the last forecast if it is still usable, and otherwise computes a new one.</summary>
    public static TargetForecast Refresh(
        TargetForecast? last, ClusterState state, Observations seen, PlacementSettings settings)
    {
        if (last is null)
            return new(state, seen, settings);
        var (old, age) = (last._inputs, seen.Now - last.At);
        var isCurrent = ReferenceEquals(old.State, state) && ReferenceEquals(old.Seen.Reports, seen.Reports)
            && old.Seen.Reached.SetEquals(seen.Reached) && old.Settings == settings;
        var limit = isCurrent ? MaxAge : PausePerHundredGuests * (last.Targets.Count / 100);
        return age < limit ? last : new(state, seen, settings);
    }
}
