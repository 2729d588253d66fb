using AkkaHa.Core.Model;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions.Failures;

/// <summary>
/// Slow or lossy links can stall the connection to a healthy node for as long as they last, so its silence does not
/// count while it answers probes only over such links. A dead node answers none, and gets no more time than usual.
/// </summary>
internal static class DegradedLinks
{
    /// <summary>Records which nodes answer only over degraded links now.</summary>
    public static Observations Observe(Observations seen, IEnumerable<NodeName> degraded, TimeSpan now)
    {
        var times = seen.DegradedAt.SetItems(degraded.Select(node => KeyValuePair.Create(node, now)));
        return ReferenceEquals(times, seen.DegradedAt) ? seen : seen with { DegradedAt = times };
    }

    public static bool ExplainSilence(NodeRecord node, Observations seen, ManagerSettings settings)
    {
        var limit = settings.SilentGrace > settings.DetectionTime ? settings.SilentGrace : settings.DetectionTime;
        bool WasDegraded(NodeName name) => seen.DegradedAt.TryGetValue(name, out var at) && seen.Now - at < limit;

        if (!WasDegraded(node.Name))
            return false;
        // Guests that are held or killed there are better off elsewhere, unless the network is as bad everywhere.
        return NodeGrace.KeepsGuests(node, seen) || seen.Reached.Remove(seen.Epoch.Node).All(WasDegraded);
    }
}
