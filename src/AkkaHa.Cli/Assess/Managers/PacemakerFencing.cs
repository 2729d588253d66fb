using System.Text.RegularExpressions;
using AkkaHa.Core.Model.Protection;
using AkkaHa.Devices.Inventory.Pacemaker;

namespace AkkaHa.Cli.Assess.Managers;

/// <summary>How Pacemaker would fence a node.</summary>
/// <param name="Time">How long that would take; null if it would not get past it, or if that is unknown.</param>
/// <param name="Objection">What is wrong; null if nothing.</param>
internal sealed record FenceForecast(TimeSpan? Time, Answer? Objection = null);

/// <summary>Judges Pacemaker's fencing from its configuration and its records of failures.</summary>
/// <param name="cib">The cluster.</param>
/// <param name="textOf">What a node's host has read under a key; null if nothing.</param>
internal sealed partial class PacemakerFencing(Cib cib, Func<CibNode, string, string?> textOf)
{
    // fence_ipmilan waits 2 s after its order. Other agents differ by seconds.
    private static readonly TimeSpan AgentTime = TimeSpan.FromSeconds(2.5);

    private static readonly TimeSpan DefaultTimeout = TimeSpan.FromSeconds(60);

    private readonly CibFencing _fencing = new(cib);
    private readonly List<CibConstraint> _constraints = CibConstraint.AllOf(cib);

    public bool IsDisklessSbd => _fencing.TrustsWatchdog
        && cib.Nodes.All(node => textOf(node, Pacemaker.SbdHeaderText) is null);

    private bool WaitsForWatchdog => _fencing.HasSbd && _fencing.WatchdogWait != TimeSpan.Zero;

    /// <param name="node">The node that fails.</param>
    /// <param name="survivors">The nodes that could fence it.</param>
    /// <param name="losesDevices">Whether its BMC and its PDUs fail with it.</param>
    public FenceForecast Of(CibNode node, List<CibNode> survivors, bool losesDevices)
    {
        if (!_fencing.IsEnabled)
        {
            return Fault(Reasons.NoFencing, "Fencing is disabled, so it would also run twice if only the network "
                + "failed. Add fence devices, then: crm_attribute --name stonith-enabled --update true", TimeSpan.Zero);
        }

        var levels = _fencing.LevelsOf(node).FindAll(level => !level.Exists(device => device.Type == "fence_watchdog"));
        if (levels.Count == 0)
            return WaitsForWatchdog ? ByWatchdog(node) : Fault(Reasons.NoFencing, Unfenced(node));
        var flaws = levels.ConvertAll(level => level.Select(device => Flaw(device, node, survivors, losesDevices))
            .FirstOrDefault(flaw => flaw is not null));
        if (flaws.IndexOf(null) is var first and >= 0)
        {
            var devices = levels.Take(first).SelectMany(level => level).Where(IsKdump).Concat(levels[first]);
            return new(devices.Aggregate(TimeSpan.Zero, (sum, device) => sum + TimeOf(device, node)));
        }

        return WaitsForWatchdog
            ? Fault(Reasons.DeviceUntested, $"only a test shows whether SBD takes over: {flaws[0]!.Text}")
            : new(null, flaws[0]);
    }

    private static FenceForecast Fault(Reason reason, string text, TimeSpan? time = null) =>
        new(time, new(reason, null, text));

    private string Unfenced(CibNode node) =>
        _fencing.Devices.FirstOrDefault(each => each.IsDisabled && CibFencing.PlugOf(each, node.Name) is not null)
            is { } disabled
            ? $"the fence device {disabled.Id} is disabled. Run: {PacemakerRules.Unset(disabled, "target-role")}"
        : _fencing.HasSbd
            ? "SBD runs, but Pacemaker does not count on it. Set stonith-watchdog-timeout to twice SBD_WATCHDOG_TIMEOUT"
        : $"no fence device covers {node.Name}, so Pacemaker would wait for an operator. Add a stonith resource "
            + $"with pcmk_host_list={node.Name}, and to its fencing levels, if it has any";

    private FenceForecast ByWatchdog(CibNode node)
    {
        var wait = _fencing.WatchdogWait;
        if (textOf(node, Pacemaker.SbdText) is not { } text)
        {
            return Fault(Reasons.NoFencing, $"SBD does not run on {node.Name}, so nothing ends a copy that is only "
                + "cut off. Run there: systemctl enable sbd; then restart corosync");
        }

        var timeout = new SbdSettings(text).Timeout;
        return wait < TimeSpan.Zero ? new(2 * timeout)
            : wait > timeout ? new(wait)
            : Fault(Reasons.NoFencing, $"Pacemaker would not outwait the watchdog of {node.Name}, so it could run "
                + "twice. Set stonith-watchdog-timeout to twice SBD_WATCHDOG_TIMEOUT", wait);
    }

    private static bool IsKdump(CibResource device) => device.Type == "fence_kdump";

    private Answer? Flaw(CibResource device, CibNode node, List<CibNode> survivors, bool losesDevices)
    {
        if (IsKdump(device))
        {
            return new(Reasons.NoFencing, null, $"the fence device {device.Id} only confirms a kernel that is writing "
                + "a crash dump, and fails after a power cut or a hang. Add a level with a BMC or SBD");
        }

        var able = survivors.FindAll(each => cib.ScoreOf(device, each, _constraints) >= 0);
        var limit = device.Parameters.Duration("pcmk_reboot_timeout") ?? cib.Options.Duration("fencing-timeout")
            ?? cib.Options.Duration("stonith-timeout") ?? DefaultTimeout;
        var (reason, text) =
            losesDevices && !CibFencing.IsSbd(device)
                ? (Reasons.DeviceInZone, $"the fence device {device.Id} fails with the zone. Add SBD")
            : able.Count == 0
                ? (Reasons.NoFencing, $"Constraints keep the fence device {device.Id} off all surviving hosts. "
                    + $"See: crm_resource --constraints --resource {device.Id}")
            : able.TrueForAll(each => each.HasFailedToStart(device))
                ? (Reasons.DeviceFailed, $"the fence device {device.Id} has failed. Check its address and password, "
                    + $"then: crm_resource --cleanup --resource {device.Id}")
            : CibFencing.IsSbd(device) && MessageWait(node) >= limit
                ? (Reasons.NoFencing, "Fencing would time out. Raise stonith-timeout above SBD's msgwait")
            : (null, "");
        return reason is null ? null : new(reason, null, text);
    }

    private TimeSpan TimeOf(CibResource device, CibNode node)
    {
        var parameters = device.Parameters;
        // It waits in vain for a message from the node.
        if (IsKdump(device))
            return parameters.Duration("timeout") ?? DefaultTimeout;
        var own = (parameters["pcmk_delay_base"] ?? "").Split([';', ' ']).Select(entry => entry.Split(':'))
            .FirstOrDefault(entry => entry is [_] || entry[0] == node.Name)?[^1];
        var least = CibValues.ParseDuration(own) ?? TimeSpan.Zero;
        var delay = parameters.Duration("pcmk_delay_max") is { } most && most > least ? (least + most) / 2 : least;
        return delay + (parameters.Duration("delay") ?? TimeSpan.Zero)
            + (CibFencing.IsSbd(device) ? MessageWait(node) ?? AgentTime : AgentTime);
    }

    private TimeSpan? MessageWait(CibNode node) =>
        CibValues.ParseDuration(MessageWaitLine().Match(textOf(node, Pacemaker.SbdHeaderText) ?? "").Groups[1].Value);

    [GeneratedRegex(@"\(msgwait\)\s*:\s*(\d+)")]
    private static partial Regex MessageWaitLine();
}
