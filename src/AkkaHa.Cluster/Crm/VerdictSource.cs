using AkkaHa.Core.Decisions;
using AkkaHa.Core.Decisions.Protection;
using AkkaHa.Core.Model.Protection;

namespace AkkaHa.Cluster.Crm;

/// <summary>Gives the verdicts their inputs, and keeps the last forecast of targets.</summary>
internal sealed class VerdictSource(CrmContext crm, CrmLog log, VoterChanges voters)
{
    private TargetForecast? _forecast;

    public Verdicts With(Observations seen) => new(log.Committed, seen, crm.Settings, voters.Silent);

    public IEnumerable<GuestVerdict> OfEachNode(Observations seen)
    {
        _forecast = TargetForecast.Refresh(_forecast, log.Committed, seen, crm.Settings.Placement);
        return With(seen).OfEachNode(_forecast);
    }
}
