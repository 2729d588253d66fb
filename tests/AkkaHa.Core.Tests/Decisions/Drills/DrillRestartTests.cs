using AkkaHa.Core.Decisions.Drills;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Core.Tests.Decisions.Placement;

namespace AkkaHa.Core.Tests.Decisions.Drills;

/// <summary>Drills on nodes without live migration.</summary>
public sealed class DrillRestartTests
{
    private static readonly NodeName _node = Cluster.Node(2);

    private readonly Cluster _cluster = new(3) { DecidesAtOnce = true };

    public DrillRestartTests()
    {
        _cluster.Add(1, on: 2).Add(9, Cluster.Definition(9) with { IsCanary = true }, on: 2).Run();
        _cluster.Starts.Clear();
    }

    [Theory]
    [InlineData("maintenance", false, true)]
    [InlineData("maintenance", true, true)]
    [InlineData("migrate", false, false)]
    [InlineData("migrate", true, true)]
    [InlineData("power-off", false, true)]
    [InlineData("power-off", true, false)]
    public void A_drill_that_would_restart_a_guest_to_move_it_needs_permission(string kind, bool all, bool isRefused)
    {
        var drill = new BeginDrill(DrillTexts.Kind(kind), _node) { RisksAll = all };
        const string Restart = "vm:1 cannot migrate live; give --allow-downtime";

        Assert.Equal(isRefused, _cluster.Refusal(drill)?.Contains(Restart, StringComparison.Ordinal) == true);
        Assert.DoesNotContain(
            Restart, _cluster.Refusal(drill with { AllowsDowntime = true }) ?? "", StringComparison.Ordinal);
    }

    [Fact]
    public void The_report_of_an_allowed_restart_names_the_guest()
    {
        _cluster.Submit(new BeginDrill(DrillKind.Maintenance, _node) { AllowsDowntime = true });

        var drill = Finish();

        Assert.True(drill.HasPassed);
        Assert.Contains("restarted instead of migrated live: vm:1", DrillTexts.Method(drill), StringComparison.Ordinal);
        Assert.DoesNotContain("runs on", DrillTexts.Expected(drill), StringComparison.Ordinal);
    }

    [Fact]
    public void A_restart_that_nobody_allowed_fails_the_drill()
    {
        _cluster.Give(new BeginDrill(DrillKind.Maintenance, _node) { At = _cluster.Clock });

        Assert.Equal(["vm:1 was restarted, and lost its memory"], Finish().Issues);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_scheduled_drill_needs_the_same_permission(bool isAllowed)
    {
        var schedule = new DrillSchedule(DrillKind.Maintenance, _node, "0 3 * * *") { AllowsDowntime = isAllowed };
        _cluster.Submit(new ScheduleDrill(schedule));

        _cluster.Clock += TimeSpan.FromHours(4);
        _cluster.Run();

        Assert.Equal(isAllowed, !_cluster.State.Drills.IsEmpty);
    }

    private Drill Finish()
    {
        _cluster.Run();
        while (!CanaryDuties.ToBeRead(_cluster.State, _cluster.Seen()).IsEmpty && _cluster.State.OpenDrill is { } drill)
        {
            _cluster.Canaries = CanaryDuties.Count(drill, 0, "");
            _cluster.Run();
        }

        Assert.Null(_cluster.State.OpenDrill);
        return _cluster.State.Drills[^1];
    }
}
