using AkkaHa.Core.Decisions;
using AkkaHa.Core.Decisions.Crm;
using AkkaHa.Core.Decisions.Lifecycle;
using AkkaHa.Core.Decisions.Storages;
using AkkaHa.Core.Node;
using AkkaHa.Core.State;
using AkkaHa.Core.State.Maintenance;
using AkkaHa.Core.State.Resources;
using AkkaHa.Protocol.Operator;
using AkkaHa.Simulation.Runs;
using AkkaHa.Simulation.Tests.Workers;
using AkkaHa.Simulation.Tests.World;

namespace AkkaHa.Simulation.Tests.Mutations;

[ChangesCode]
[Trait("Tier", "Long")]
public sealed class QuietDayMutationTests
{
    [SimulatedTheory]
    [InlineData(nameof(QuietDayMistakes.StopsAreNotWithdrawn), "stopped", "has killed")]
    [InlineData(nameof(QuietDayMistakes.NoOutageIsShared), null, "storage-failed is false")]
    [InlineData(nameof(QuietDayMistakes.CrmUsesItsHostClock), "drill", "")]
    public void The_quiet_day_oracle_finds_each_mistake(string mistake, string? verb, string text)
    {
        var days = Enumerable.Range(1, 200).Select(seed => QuietDays.Draw(seed)).Where(day => verb is null
            ? day.Faults.Any(fault => fault.Kind == Faults.FaultKind.StorageHangs)
            : day.Operator.Any(step => step.Verb == verb));
        RunResult? found;
        using (Mistake.Make(mistake))
            found = days.Take(12).Select(day => Run.Of(day)).FirstOrDefault(result => result.Violation is not null);

        Assert.Equal("A6", found?.Violation!.Rule);
        Assert.Contains(text, found!.Violation!.Text, StringComparison.Ordinal);
        Assert.Null(Run.Of(found.Plan).Violation);
    }

    [SimulatedFact]
    public void The_oracle_finds_a_move_during_a_cluster_shutdown()
    {
        using var mistake = Mistake.Make(nameof(QuietDayMistakes.GuestsMoveDuringShutdown));
        var cluster = new ScriptedCluster();
        cluster.Add(0, ScriptedCluster.Vm(1));
        cluster.Hosts[0].StopsHang = true;
        cluster.Commit(new BeginShutdown(TimeSpan.FromSeconds(300), PowersOff: false));
        var move = new MoveResource(ScriptedCluster.Vm(1).Id, cluster.Hosts[1].Name, MoveKind.Relocate, "a test");

        cluster.Hosts[0].Daemon!.Ask(new Submit(move), _ => { });
        cluster.World.RunFor(TimeSpan.FromSeconds(5));

        Assert.Equal("A4", cluster.World.Oracles.Violation?.Rule);
    }

    [SimulatedFact]
    public void The_oracle_finds_a_host_that_powers_off_without_an_order()
    {
        using var mistake = Mistake.Make(nameof(QuietDayMistakes.HostsPowerOffUnasked));
        var cluster = new ScriptedCluster();
        cluster.Add(0, ScriptedCluster.Vm(1));

        cluster.Commit(new BeginShutdown(TimeSpan.FromSeconds(30), PowersOff: false));
        cluster.World.RunFor(TimeSpan.FromSeconds(30));

        Assert.Equal("A4", cluster.World.Oracles.Violation?.Rule);
    }

    [SimulatedFact]
    public void The_oracle_finds_a_guest_that_is_added_although_it_has_opted_out()
    {
        using var mistake = Mistake.Make(nameof(QuietDayMistakes.NoGuestOptsOut));
        var cluster = new ScriptedCluster(hasManualTools: true, shape: world => world with { HasStorage = true });
        cluster.Hosts[0].Create(new("web", ScriptedCluster.Vm(1)) { HasId = true, Exemption = "It has opted out." });

        cluster.Commit(new SetOptions(AutoProtect: true, AutoProtectAfter: TimeSpan.FromSeconds(5)));
        cluster.World.RunFor(TimeSpan.FromSeconds(40));

        Assert.Equal("A5", cluster.World.Oracles.Violation?.Rule);
    }
}

internal static class QuietDayMistakes
{
    [Patch(typeof(WithdrawnStops), nameof(WithdrawnStops.By))]
    public static class StopsAreNotWithdrawn
    {
        public static void Postfix(ref IEnumerable<WithdrawStop> __result) => __result = [];
    }

    [Patch(typeof(StorageFailures), "IsOutageShared")]
    public static class NoOutageIsShared
    {
        public static void Postfix(ref bool __result) => __result = false;
    }

    [Patch(typeof(ClockReadings), nameof(ClockReadings.Inherited))]
    public static class CrmUsesItsHostClock
    {
        public static void Postfix(ref ClusterClock __result) => __result = new();
    }

    [Patch(typeof(Submissions), nameof(Submissions.Refusal))]
    public static class GuestsMoveDuringShutdown
    {
        public static void Prefix(ref ClusterState projected) => projected = projected with { Shutdown = null };
    }

    [Patch(typeof(LocalShutdown), nameof(LocalShutdown.IsPowerOffDue))]
    public static class HostsPowerOffUnasked
    {
        public static void Postfix(LocalShutdown __instance, ref bool __result) =>
            __result = __instance.FinishedStages == __instance.Plan.Stages.Count;
    }

    [Patch(typeof(AutoProtection), "Exemption")]
    public static class NoGuestOptsOut
    {
        public static void Postfix(ref string? __result) => __result = null;
    }
}
