using System.Collections.Immutable;
using System.Globalization;
using AkkaHa.Core.Membership;

namespace AkkaHa.Node.Settings;

/// <summary>The settings that must be the same on all nodes, in a comparable form.</summary>
internal static class SharedSettings
{
    public static Agreement Of(NodeSettings settings)
    {
        var values = new SortedDictionary<string, string>(StringComparer.Ordinal)
        {
            // Failure detection and downing: members with different values would down each other.
            ["akkaha.quorum.resolver"] = settings.Quorum.Resolver,
            ["akkaha.timing.heartbeat-interval"] = Seconds(settings.Timing.HeartbeatInterval),
            ["akkaha.timing.acceptable-pause"] = Seconds(settings.Timing.AcceptablePause),
            ["akkaha.timing.stable-after"] = Seconds(settings.Timing.StableAfter),
            // The self-fence bound, which each voter computes with its own drift and margin.
            ["akkaha.lease.node-ttl"] = Seconds(settings.Lease.NodeTtl),
            ["akkaha.lease.drift-percent"] = (settings.Lease.Drift * 100).ToString("0.###", CultureInfo.InvariantCulture),
            ["akkaha.lease.margin"] = Seconds(settings.Lease.Margin),
            // Before genesis the settings define the voters. Nodes that disagree could form two clusters.
            [Agreement.VotesKey] = string.Join(' ', settings.Voters),
        };
        foreach (var (node, levels) in settings.FenceLevels)
        {
            var addresses = levels.SelectMany(level => level).Distinct()
                .Select(device => settings.FenceDevices[device].Describe(node))
                .OfType<string>().Order(StringComparer.Ordinal).ToList();
            if (addresses.Count > 0)
                values[Agreement.FencingKey + node] = string.Join(Agreement.WaysSeparator, addresses);
        }

        // A node without a watchdog omits the timeout: its hardware may have no watchdog.
        if (settings.Watchdog.Device is not null)
            values["akkaha.watchdog.timeout"] = Seconds(settings.Watchdog.Timeout);
        return new Agreement(values.ToImmutableSortedDictionary(StringComparer.Ordinal));
    }

    private static string Seconds(TimeSpan time) => time.TotalSeconds.ToString("0.### s", CultureInfo.InvariantCulture);
}
