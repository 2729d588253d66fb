using System.Collections.Immutable;
using AkkaHa.Core.Decisions.Crm;
using AkkaHa.Core.Decisions.Maintenance;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Protection;
using AkkaHa.Core.State;
using AkkaHa.Core.State.Maintenance;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Protocol.Tests;

internal static class OperationSamples
{
    private static readonly NodeName Node = new("pve1");
    private static readonly Boot Boot = new(Node, new BootId("boot"));
    private static readonly ResourceId Guest = ResourceId.Vm(100);

    public static GuestVerdict Verdict =>
        new(Guest, Node, [new(Reasons.DeviceOnly, TimeSpan.FromMinutes(4), "a BMC")])
        {
            Placed = Node,
            Displaced = [Guest],
            IsWaived = true,
            Zone = new(new("room-a"), new(Reasons.NoQuorum, TimeSpan.Zero, "no majority")),
        };

    public static BeginShutdown Shutdown => new(TimeSpan.FromMinutes(5), PowersOff: true)
    {
        At = DateTimeOffset.UnixEpoch,
        Boots = [Boot],
        Stages = [new(
            TimeSpan.FromSeconds(7), ImmutableSortedDictionary<ResourceId, TimeSpan>.Empty.Add(Guest, TimeSpan.FromMinutes(1)))],
    };

    private static readonly NodeLoad Load =
        new(Node, new(8, 4096), new(1.5, 900), ImmutableSortedDictionary<ResourceId, Usage>.Empty.Add(Guest, new(1, 512)));

    public static BeginRolling Begin { get; } = new([Node], "upgrade", true)
    {
        Timeout = TimeSpan.FromMinutes(3),
        AllowsDowntime = true,
        At = DateTimeOffset.UnixEpoch.AddDays(1),
    };

    public static RollingRun Run { get; } =
        new(4, Begin) { Done = 1, Phase = RollingPhase.Rebooting, Step = 9, Boot = Boot, Guests = [Guest], Problem = "why" };

    public static IEnumerable<object> All =>
    [
        new RollingQuery(),
        new ShutdownQuery(),
        new ShutdownQuery(Shutdown),
        new ShutdownStatus(new(3, Node, 4), Shutdown, TimeSpan.FromSeconds(9), 1),
        new OptionsQuery(),
        new OptionsReply(
            new(true, true, TimeSpan.FromHours(1)) { ReservesZone = true },
            [new("web01", Node, SkipKind.Exempt, "tag")]),
        new ProtectionReply([Verdict]),
        new RollingReply(Run with { Problem = null, Done = 0 }, "pve1 to report"),
        new HostJob(7, Boot, RollingPhase.Executing, "upgrade", true, true),
        new HostJobResult(7, "it failed"),
        new LoadRequest(),
        Load,
        new ActivityQuery(),
        new ActivityReply([Load], [new(Guest, Node, new("pve2"), 40)]),
        new RebalanceRequest(true, "root"),
        new RebalanceReply(new([new(Node, new(8, 9), new(3, 4), new(1, 2))], [new([Guest], Node, new("pve2"))], true), true),
        new ProtectionQuery(),
        new ProtectionReply([new(Guest, null, [new(Reasons.NoQuorum, null), new(Reasons.Comparing, null)])]),
        new ChecklistQuery(),
        new ChecklistReply([new("votes", null, "add one")], [new("watchdog", "none", "load it")]),
    ];
}
