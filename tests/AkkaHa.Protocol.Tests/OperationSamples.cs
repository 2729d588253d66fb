using AkkaHa.Core.Decisions.Maintenance;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Protocol.Tests;

internal static class OperationSamples
{
    private static readonly NodeName Node = new("pve1");
    private static readonly Boot Boot = new(Node, new BootId("boot"));
    private static readonly ResourceId Guest = ResourceId.Vm(100);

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
        new RollingReply(Run with { Problem = null, Done = 0 }, "pve1 to report"),
        new HostJob(7, Boot, RollingPhase.Executing, "upgrade", true),
        new HostJobResult(7, "it failed"),
    ];
}
