using System.Collections.Concurrent;
using AkkaHa.Core.Model;

namespace AkkaHa.Devices.Host.Health;

/// <summary>
/// Distinguishes a network outage from a hung guest. If all guests of a node become unreachable together, a switch
/// between them and the node is the likelier cause, and a reset would take down healthy guests.
/// </summary>
internal sealed class NetworkChecks(TimeProvider time)
{
    // Only guests that have answered on this node: one that never did may still be booting.
    private readonly ConcurrentDictionary<ResourceId, (bool Answers, long At, TimeSpan ValidFor)> _last = new();

    /// <summary>Records whether a guest was reachable.</summary>
    /// <returns>Whether its silence points to the network rather than to the guest.</returns>
    public bool IsOutage(ResourceId id, HealthCheck check, bool answers)
    {
        if (answers || _last.ContainsKey(id))
            _last[id] = (answers, time.GetTimestamp(), 2 * (check.Interval + check.Timeout));
        var recent = _last.Where(guest => time.GetElapsedTime(guest.Value.At) < guest.Value.ValidFor).ToList();
        return !answers && recent.Count > 1 && recent.Exists(guest => guest.Key == id)
            && recent.TrueForAll(guest => !guest.Value.Answers);
    }
}
