using AkkaHa.Devices.Fencing.Watchdog;
using AkkaHa.Devices.Linux.Network;
using AkkaHa.Devices.Processes;
using AkkaHa.Node;
using AkkaHa.Node.Settings;
using AkkaHa.Operator;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cli.Commands.Doctor;

/// <summary>Checks whether the fence devices and this node's watchdog could prove a failed node dead.</summary>
internal static class FenceCheck
{
    public static async Task<IReadOnlyList<Finding>> Run(NodeSettings settings) =>
        [.. Watchdog(settings), .. await Devices(settings).ConfigureAwait(false)];

    private static IEnumerable<Finding> Watchdog(NodeSettings settings)
    {
        if (settings.Self.IsArbiter || settings.Watchdog.Device is not { } device)
            yield break;
        yield return settings.Watchdog.Doubt() is { } warning
            ? new Finding(
                settings.FenceLevels.GetValueOrDefault(settings.Node, []).IsEmpty,
                $"Watchdog {device} cannot be trusted to fence {settings.Node}: {warning}.")
            : new Finding(
                false, $"Watchdog {device} self-fences {settings.Node}, so failover works without a fence device.");
        if (FailureOutlook.HasProvingWatchdog(settings))
            yield return Reset(settings.Watchdog.Reset(), settings);
    }

    private static Finding Reset(ResetTime reset, NodeSettings settings)
    {
        var time = ToleranceCheck.Text(reset.Value);
        if (reset.Basis == ResetBasis.Measured)
            return new(false, $"A drill has measured its reset: at most {time} after the last keepalive.");
        var unmeasured = reset.Basis == ResetBasis.Derived
            ? "Its chip counts twice, so its timeout was halved. That is not measured yet"
            : "Its reset is not measured";
        var drill = $"akkaha drill run power-off {settings.Node} --watchdog --canary --rto 150s";
        return new(false, $"{unmeasured}, so {time} are assumed. On another node, run: {drill}") { IsOpen = true };
    }

    private static async Task<IReadOnlyList<Finding>> Devices(NodeSettings settings)
    {
        var endpoint = new NodeEndpoint(settings.Self.Host, settings.Self.Port) { Tls = settings.Tls };
        await using var client = OperatorClient.Start(endpoint);
        try
        {
            var status = await client.Ask(endpoint, StatusRequest.Instance).ConfigureAwait(false);
            var report = await client.Ask(endpoint, new FenceTestRequest(null, null)).ConfigureAwait(false);
            return
            [
                .. ProblemCheck.Findings(status, ProblemCheck.OfFencing.Contains),
                .. report.Results.Select(r => new Finding(
                    !r.Works,
                    $"Fence device {r.Device} of {r.Node}{(r.ProvesOff ? "" : " (cannot confirm power-off)")}: {r.Detail}")),
            ];
        }
        catch (OperatorException e)
        {
            var problems = await new DeviceFactory(SystemClock.Instance, new ToolRunner(SystemClock.Instance))
                .FenceProblemsAsync(settings).ConfigureAwait(false);
            return
            [
                .. problems.Select(problem => new Finding(true, problem)),
                new Finding(false, $"The fence devices were not tested: {e.Message}") { IsOpen = true },
            ];
        }
    }
}
