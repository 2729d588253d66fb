using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Lab.Drills;

/// <summary>Merges the events of several nodes by their time since the fault. All lab nodes share one clock.</summary>
internal static class Timeline
{
    /// <summary>The events since the fault. Of equal membership events, only the first is kept.</summary>
    public static async Task<ImmutableList<TimelineEntry>> Collect(
        LabCluster lab, IEnumerable<NodeName> nodes, DateTimeOffset fault, TimelineEntry first)
    {
        var events = new List<EventRecord>();
        foreach (var node in nodes)
            events.AddRange(await lab.Events(node).ConfigureAwait(false));
        var recorded = new HashSet<(string, string)>();
        return
        [
            first,
            .. events.Where(e => e.At >= fault).OrderBy(e => e.At)
                .Where(e => !IsMembership(e.Kind) || recorded.Add((e.Kind, e.Subject)))
                .Select(e => new TimelineEntry(e.At - fault, e.Kind, e.Subject, e.Text)),
        ];
    }

    private static bool IsMembership(string kind) =>
        kind is EventKinds.NodeUnreachable or EventKinds.NodeReachable or EventKinds.NodeDowned
            or EventKinds.NodeRemoved or EventKinds.NodeUp;
}
