using System.Collections.Concurrent;
using AkkaHa.Core.Model;

namespace AkkaHa.Devices.Health;

/// <summary>
/// Tells a network that is away from a guest that hangs. Where all guests of a node fall silent together, a switch between them and the node is more likely, and to
/// reset them would take down what runs well.
/// </summary>
internal sealed class NetworkChecks(TimeProvider time)
{
    // Only guests that have answered on this node: one that never did may still be booting.
    private readonly ConcurrentDictionary<ResourceId, (bool Answers, long At, TimeSpan ValidFor)> _last = new();

    /// <summary>Takes note of whether a guest was reached.</summary>
    /// <returns>Whether its silence speaks of the network, not of the guest.</returns>
    public bool IsAway(ResourceId id, HealthCheck check, bool answers)
    {
        if (answers || _last.ContainsKey(id))
            _last[id] = (answers, time.GetTimestamp(), 2 * (check.Interval + check.Timeout));
        var recent = _last.Where(guest => time.GetElapsedTime(guest.Value.At) < guest.Value.ValidFor).ToList();
        return !answers && recent.Count > 1 && recent.Exists(guest => guest.Key == id) && recent.TrueForAll(guest => !guest.Value.Answers);
    }
}
