using AkkaHa.Cluster.Events;
using AkkaHa.Core.Model;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cluster.Tests.Events;

public sealed class HistoryTests
{
    [Fact]
    public void The_merged_history_has_each_event_once()
    {
        EventRecord[] recorded =
        [
            Event("pve3", 1, 12.1, "pve2 is silent"), Event("pve1", 7, 12.0, "pve2 is silent"), Event("pve1", 8, 14.0, "vm:100 runs on pve3"),
            Event("pve3", 2, 90.0, "pve2 is silent"), Event("pve1", 6, 3.0, "vm:100 shall be started"),
        ];

        Assert.Equal(
            ["pve1 vm:100 shall be started", "pve1 pve2 is silent", "pve1 vm:100 runs on pve3", "pve3 pve2 is silent"],
            History.Of(recorded, 10).Select(e => $"{e.Node} {e.Text}"));
        Assert.Equal(["pve2 is silent"], History.Of(recorded, 1).Select(e => e.Text));
    }

    [Fact]
    public void Repeated_events_of_one_node_are_kept() =>
        Assert.Equal(2, History.Of([Event("pve1", 1, 1, "vm:100 runs on pve1"), Event("pve1", 2, 4, "vm:100 runs on pve1")], 10).Count);

    private static EventRecord Event(string node, long sequence, double second, string text) =>
        new(sequence, DateTimeOffset.UnixEpoch.AddSeconds(second), new NodeName(node), EventKinds.NodeUp, "subject", text, default);
}
