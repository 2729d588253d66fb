using AkkaHa.Core.Decisions.Placement;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions.Crm;

/// <summary>Raises one alert when a guest loses its ability to fail over.</summary>
internal sealed class FailoverAlerts
{
    private HashSet<ResourceId> _raised = [];

    public List<KeyValuePair<ResourceId, string>> Due(ClusterState committed, Observations seen)
    {
        var stuck = DriverFit.WithoutFailover(committed, seen);
        var due = stuck.Where(guest => !_raised.Contains(guest.Key)).ToList();
        _raised = [.. stuck.Keys];
        return due;
    }
}
