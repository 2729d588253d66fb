using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Problems;
using AkkaHa.Core.State;
using AkkaHa.Core.State.Outages;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Protocol.Tests;

internal static class OutageSamples
{
    private static readonly NodeName Node = new("pve1");
    private static readonly DateTimeOffset Time = DateTimeOffset.UnixEpoch.AddDays(20_000);

    public static Outage Outage => new(7, OutageCause.Rebooted, Node, Time)
    {
        DetectedAt = Time.AddSeconds(1),
        Boot = new(Node, new BootId("b1")),
        Reason = "it stopped answering",
        Drill = 5,
        Proof = new(ProofKind.Bound, "its watchdog", Time.AddSeconds(2)),
        EndedAt = Time.AddSeconds(3),
        BackAt = Time.AddSeconds(4),
        Guests = ImmutableSortedDictionary<ResourceId, OutageGuest>.Empty.Add(
            ResourceId.Vm(100),
            new(ResourceId.Vm(100), "web") { State = GuestOutcome.Recovered, To = new("pve2"), RunsAt = Time }),
        IsQuiet = true,
        Alerted = OutageStage.Stalled,
    };

    public static OwedAlert Alert =>
        new(Node, "mail", Time, "node-lost", "pve2", "pve2 failed", "outage/7", Severity.Critical);

    public static NoteAlert Note => new(7, OutageStage.Ended);

    public static IEnumerable<object> Messages =>
    [
        new OutageQuery(),
        new EventsRequest(0) { From = Time, CopiesOf = [Node] },
        new EventsReply([]) { AnsweredBy = Node, Gaps = [new(Node, Time), new(Node, null)], Outages = [Outage] },
        new EventCopies(Node, 3, [new(1, Time, Node, "armed", "cluster", "it is armed", default)], [Alert], [Alert]),
        new EventsCopied(Node, 3, Time),
        new OutageReply([Outage, new(8, OutageCause.Lost, Node, Time)]),
    ];
}
