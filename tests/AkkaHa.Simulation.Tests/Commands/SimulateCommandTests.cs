using AkkaHa.Simulation.Commands;
using AkkaHa.Simulation.Faults;
using AkkaHa.Simulation.Runs;
using AkkaHa.Simulation.Tests.Workers;

namespace AkkaHa.Simulation.Tests.Commands;

public sealed class SimulateCommandTests
{
    /// <summary>Four VMs on three machines with room for one each: the fourth can never run.</summary>
    private static readonly RunPlan _hopeless = new() { Seed = 1, Nodes = 3, Vms = 4, VmsPerMachine = 1, SafetySeconds = 20 };

    [SimulatedFact]
    public void A_run_that_breaks_a_rule_is_saved_and_its_replay_ends_the_same()
    {
        var folder = Path.Combine(Directory.CreateTempSubdirectory("akkaha-").FullName, "new", "folder");
        using var expected = ViolationWatch.Expect();
        var failed = Run.Of(_hopeless);
        Assert.Equal("L1", failed.Violation?.Rule);

        var file = SimulationReplay.Save(failed, folder, maxRuns: 1);

        Assert.Equal(failed.Violation, Run.Of(RunPlan.FromJson(File.ReadAllText(file))).Violation);
        Directory.Delete(Path.Combine(folder, "..", ".."), recursive: true);
    }

    [SimulatedTheory]
    [InlineData("", 0)]
    [InlineData("akkaha.timing.silent-grace = 0s", 1)]
    [InlineData("akkaha.timing { acceptable-pause = 8s, stable-after = 5s, rejoin-grace = 30s, quorum-timeout = 30s }, akkaha.lease.node-ttl = 30s", 0)]
    public void False_alarms_are_counted_with_the_times_that_the_whole_file_of_a_node_includes(string times, int fenced)
    {
        var folder = Directory.CreateTempSubdirectory("akkaha-").FullName;
        File.WriteAllText(Path.Combine(folder, "times.conf"), times);
        File.WriteAllText(Path.Combine(folder, "node.conf"), """
            include "times.conf"
            akkaha { node = pve1, data-directory = /nowhere, nodes { pve1.address = "127.0.0.1:4400", pve2.address = "127.0.0.2:4400", pve3.address = "127.0.0.3:4400" } }
            """);
        var settings = SimulateFalseAlarms.SettingsOf(Path.Combine(folder, "node.conf"));
        Directory.Delete(folder, recursive: true);

        Assert.Equal(fenced, FalseAlarms.Count(settings, new Disturbance(FaultKind.Freeze, 6, Loss: 0), [1]).Fenced);
    }

    [SimulatedFact]
    public void The_progress_bar_shows_finished_seeds_and_their_findings()
    {
        var summary = new SwarmSummary();
        summary.Add(Run.Of(_hopeless with { Vms = 0, SafetySeconds = 30 }));
        var bar = SimulationText.Progress(summary, 3, TimeSpan.FromSeconds(61));
        Assert.StartsWith("\r[##########....................] 1/3 seeds, 0.0 simulated hours, 0 violations, 00:01:01", bar, StringComparison.Ordinal);
    }
}
