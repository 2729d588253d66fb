using AkkaHa.Core.Model;
using AkkaHa.Devices.Fencing.SelfFence;
using AkkaHa.Devices.Host;
using AkkaHa.Simulation.Faults;
using AkkaHa.Simulation.Runs;
using AkkaHa.Simulation.Tests.Workers;

namespace AkkaHa.Simulation.Tests.Mutations;

/// <summary>Mistakes in the lease guard and the VM host, which the oracles must find.</summary>
internal static class HostMistakes
{
    /// <summary>Nothing is killed when the lease expires.</summary>
    [Patch(typeof(LeaseGuard), "CheckExpiry")]
    public static class ExpiryIgnored
    {
        public static bool Prefix() => false;
    }

    /// <summary>A lease is used without telling the watchdog's feeder.</summary>
    [Patch(typeof(LeaseGuard), "ApplyLeaseAsync")]
    public static class FeederNotTold
    {
        public static void Prefix(ref IDeadlineFeeder? ____feeder) => ____feeder = null;
    }

    /// <summary>The lease is not recorded for the next daemon.</summary>
    [Patch(typeof(LeaseGuard), "Write")]
    public static class LeaseNotRecorded
    {
        public static bool Prefix() => false;
    }

    /// <summary>The gate closes, and the guests count as dead without a kill.</summary>
    [Patch(typeof(GuestStopper), nameof(GuestStopper.KillAllAsync))]
    public static class GateKillsNothing
    {
        public static bool Prefix(ref Task<GateClosed> __result)
        {
            __result = Task.FromResult(new GateClosed(true, [], ""));
            return false;
        }
    }

    /// <summary>A search reports only the guest itself, and no other writer of its disks.</summary>
    [Patch(typeof(GuestScanner), "OtherWriterOf")]
    public static class OtherWriterOverlooked
    {
        public static void Postfix(ref RunningGuest? __result) => __result = null;
    }
}

[ChangesCode]
[Trait("Tier", "Long")]
public sealed class HostMutationTests
{
    private const string StopsGuests = ", lease.on-quorum-loss = stop";

    [SimulatedTheory]
    [InlineData(nameof(HostMistakes.ExpiryIgnored), "S2")]
    [InlineData(nameof(HostMistakes.FeederNotTold), "A6")]
    [InlineData(nameof(HostMistakes.LeaseNotRecorded), "A6")]
    [InlineData(nameof(HostMistakes.GateKillsNothing), "S2")]
    [InlineData(nameof(HostMistakes.OtherWriterOverlooked), "S1")]
    public void A_mistake_breaks_its_rule_and_the_same_run_is_clean_without_it(string mistake, string rule)
    {
        using (Mistake.Make(mistake))
            Assert.Equal(rule, Run.Of(PlanFor(mistake)).Violation?.Rule);
        Assert.Null(Run.Of(PlanFor(mistake)).Violation);
    }

    private static RunPlan PlanFor(string mistake)
    {
        var plan = new RunPlan { Seed = 1, Nodes = 3, Vms = 3, SafetySeconds = 70, HasBmcs = false };
        return mistake switch
        {
            nameof(HostMistakes.FeederNotTold) => plan with { IsQuietDay = true, HasBmcs = true, HasWatchdogs = true },
            nameof(HostMistakes.LeaseNotRecorded) => plan with
            {
                IsQuietDay = true,
                HasBmcs = true,
                Configuration = RunPlan.NoGrace + StopsGuests,
                Faults = [new(FaultKind.DaemonRestart, 25, 1, ["n2"])],
            },
            nameof(HostMistakes.OtherWriterOverlooked) => plan with
            {
                Operator = [new(25, "n1", "rescue", "vm:101", "n2")],
            },
            // Without a watchdog or a power device, only the node itself can stop its guests.
            _ => plan with
            {
                Configuration = RunPlan.NoGrace + StopsGuests,
                Faults = [new(FaultKind.Partition, 25, 45, ["n2"])],
            },
        };
    }
}
