using AkkaHa.Core.Decisions.Crm;

namespace AkkaHa.Core.Tests.Decisions.Crm;

public sealed class ManagerStageTests
{
    [Fact]
    public void Nodes_come_before_guests_and_guests_that_are_down_before_misplaced_ones() => Assert.Equal(
        "hand-overs, feature level, exemptions, initial policy, zones, nodes, "
        + "audit, lifecycle, starts, data, storage failures, "
        + "evacuation, uplink repair, rule repair, failback, "
        + "boot facts, stopped rolling, drills, usage",
        string.Join(", ", Manager.Stages.Select(stage => stage.Name)));

    [Fact]
    public void A_disarmed_cluster_only_finishes_hand_overs_keeps_records_and_shuts_down() =>
        Assert.Equal(
            ["hand-overs", "feature level", "records", "data", "shutdown"],
            Manager.DisarmedStages.Select(stage => stage.Name));
}
