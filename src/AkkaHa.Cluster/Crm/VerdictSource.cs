using AkkaHa.Cluster.Fencing;
using AkkaHa.Core.Decisions;
using AkkaHa.Core.Decisions.Protection;
using AkkaHa.Core.Model.Protection;

namespace AkkaHa.Cluster.Crm;

/// <summary>Gives the verdicts their inputs, and keeps the last forecast of targets.</summary>
internal sealed class VerdictSource(CrmContext crm, CrmLog log, VoterChanges voters, FenceDevices fencing)
{
    private TargetForecast? _forecast;

    public Verdicts With(Observations seen)
    {
        var confirmed =
            from host in fencing.Levels.Keys
            from device in fencing.DevicesOf(host)
            where device.IsReservation || fencing.Owners.IsOwnBmc(host, device)
            select (host, device.Name);
        var hosts = seen.Hosts with { ConfirmedDevices = [.. confirmed] };
        return new(log.Committed, seen with { Hosts = hosts }, crm.Settings, voters.Silent);
    }

    public IEnumerable<GuestVerdict> OfEachNode(Observations seen)
    {
        _forecast = TargetForecast.Refresh(_forecast, log.Committed, seen, crm.Settings.Placement);
        return With(seen).OfEachNode(_forecast);
    }
}
