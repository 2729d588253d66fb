using System.Collections.Immutable;
using AkkaHa.Core.Decisions.Failures;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Problems;
using AkkaHa.Core.Model.Protection;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions.Protection;

/// <summary>Answers whether the surviving nodes could prove a host off.</summary>
internal static class FenceCover
{
    /// <summary>Three of the automatic tests.</summary>
    public static readonly TimeSpan MaxTestAge = TimeSpan.FromMinutes(15);

    public static Answer Of(
        ClusterState state, NodeRecord host, ImmutableSortedSet<NodeName> failed, Observations seen,
        ManagerSettings settings)
    {
        var isStorm = settings.FenceStormLimit > 0 && failed.Count > settings.FenceStormLimit;
        var device = isStorm ? new(Reasons.NeedsOperator, TimeSpan.Zero) : OfDevices(state, host, failed, seen);
        if (!LostNodes.EndsByTime(host))
            return device;
        return device.Reason == Reasons.DeviceOnly
            ? device with { Reason = Reasons.DeviceAndWatchdog }
            : new(Reasons.WatchdogOnly, seen.ReportAge(host.Name), Delay(host));
    }

    /// <summary>The answer if the host's BMC and PDUs lose power with it.</summary>
    public static Answer WithoutDevices(NodeRecord host, Observations seen) => LostNodes.EndsByTime(host)
        ? new(Reasons.ZoneWatchdog, seen.ReportAge(host.Name), Delay(host))
        : new(Reasons.DeviceInZone, TimeSpan.Zero,
            $"{host.Name} has no proving watchdog, and its fence devices would fail with its zone");

    private static string Delay(NodeRecord host) => host.Freeze is { Overrun: { Ticks: > 0 } overrun }
        ? FormattableString.Invariant($"the watchdog of {host.Name} proves it off {overrun.TotalSeconds:0} s later ")
            + "than usual, because a guest there cannot be held"
        : "";

    private static Answer OfDevices(
        ClusterState state, NodeRecord host, ImmutableSortedSet<NodeName> failed, Observations seen)
    {
        var (name, levels) = (host.Name, seen.Hosts.ProvingLevels[host.Name].ToList());
        // Only the surviving nodes would use the devices, and a host often cannot reach its own BMC.
        var testers = seen.Reports.RemoveRange(failed).Values.ToList();
        var broken = testers.SelectMany(report => report.Problems)
            .Where(problem => problem.Kind == ProblemKinds.FenceDeviceFailed && problem.Node == name)
            .Select(problem => problem.Subject).Union(host.DoubtedDevices).ToList();
        var age = testers.Min(report => report.FenceTestAge ?? seen.ReportAge(report.Session.Node));
        if (age == NodeReport.Untested)
            age = null;
        if (levels.FindAll(level => !level.Exists(broken.Contains)) is [_, ..] working)
        {
            // A device that does not name its host might have switched the silent one instead (LivenessPoll).
            var silent = state.Nodes.Values.Where(node => node.Condition != NodeCondition.Offline)
                .Select(node => node.Name).Except(seen.Reached).Except(failed).ToList();
            bool IsConfirmed(string device) => seen.Hosts.ConfirmedDevices.Contains((name, device));
            if (silent.Count > 0 && !working.Exists(level => level.TrueForAll(IsConfirmed)))
            {
                return new(Reasons.DeviceHeldUp, age, $"the fence devices of {name} do not identify it, and so prove "
                    + $"nothing while {string.Join(", ", silent)} does not answer");
            }

            return age < MaxTestAge
                ? new(Reasons.DeviceOnly, age)
                : new(Reasons.DeviceUntested, age, $"the fence devices of {name} have no recent test");
        }

        var devices = string.Join(", ", broken);
        if (levels.Count > 0)
            return new(Reasons.DeviceFailed, age, $"{name} cannot be fenced: {devices} failed its test");
        return seen.Hosts.FencedManually.Contains(name)
            ? new(Reasons.NeedsOperator, TimeSpan.Zero, $"an operator would have to confirm that {name} is off")
            : new(Reasons.NoFencing, TimeSpan.Zero, $"{name} has no trusted fence device or watchdog");
    }
}
