using AkkaHa.Core.Model;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions;

/// <summary>
/// Processes that are no guests of HA and write a disk of one that waits for its start, such as a rescue system. No lease ends them, so the log keeps where they were seen:
/// neither time nor a clean leave of that node proves them gone.
/// </summary>
internal static class ForeignWriters
{
    /// <summary>What the log has to learn.</summary>
    public static IEnumerable<NoteDiskWriter> Decide(ClusterState state, Observations seen)
    {
        var reports = state.Nodes.Values.Where(node => node.IsOnline).Select(seen.ReportOf).OfType<NodeReport>();
        // A node of version 0.1 cannot read the entry.
        foreach (var report in reports.All(report => report.FindsCopies) ? reports : [])
        {
            foreach (var (id, guest) in report.Guests)
            {
                if (guest.DiskWriter is { } writer and not GuestReport.KernelAsWriter && !ResourceId.TryParse(writer, out _))
                    yield return new NoteDiskWriter(id, report.Session);
            }
        }
    }
}
