using AkkaHa.Core.Log;

namespace AkkaHa.Core.State.Outages;

/// <summary>Records that an outage's alert was raised. Until then, each new CRM takes care of it.</summary>
internal sealed record NoteAlert(long Outage, OutageStage Stage) : LogCommand
{
    public Applied Apply(ClusterState state)
    {
        var at = state.Outages.FindIndex(outage => outage.Id == Outage && outage.Alerted < Stage);
        if (at < 0)
            return new Applied(state, FormattableString.Invariant($"Outage {Outage} does not wait for that alert."));
        var noted = state.Outages.SetItem(at, state.Outages[at] with { Alerted = Stage });
        return state with { Outages = OutageRetention.Trim(noted) };
    }
}
