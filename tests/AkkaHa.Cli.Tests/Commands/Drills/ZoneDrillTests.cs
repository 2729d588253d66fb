using System.Text.Json.Nodes;

namespace AkkaHa.Cli.Tests.Commands.Drills;

/// <summary>pve1 and pve2 are in zone a, pve3 and pve4 in zone b. pve5 is the arbiter.</summary>
[Collection(LabCollection.Name)]
[Trait("Tier", "Long")]
public sealed class ZoneDrillTests : IDisposable
{
    private readonly Scratch _scratch = new();

    public void Dispose() => _scratch.Dispose();

    [Fact]
    [Requires("root", "ip", "nft")]
    public async Task The_plan_predicts_the_loss_of_a_zone_and_no_canary_runs_twice()
    {
        await using var lab = await Up(arbiterZone: "c", "--namespaces");
        await AddCanary(lab, "vm:900", "pve1");
        await AddCanary(lab, "vm:901", "pve3");
        // The hosts may be proven off in either order, and only a priority reserves room for the later one's guests.
        Assert.Equal(0, (await Run(lab, "set", "vm:101", "--priority", "1")).ExitCode);

        var planned = Targets(await Json(lab, "plan", "--fail", "a"), "resources");
        var powerCut = await Json(lab, "drill", "run", "power-off", "a", "--guests", "all");
        await lab.Until("pve5", status => (string)status["health"]! == "ok", "the return of zone a");
        var partition = await Json(lab, "drill", "run", "partition", "b", "--guests", "all");

        Assert.Equal(planned, Targets(powerCut, "vms"));
        Assert.Equal(["pve1", "pve2"], Targets(partition, "vms").Values.Distinct().Order());
        Assert.All([powerCut, partition], report => Assert.Equal(0, (long)report["conflicts"]!));
    }

    [Fact]
    public async Task The_zone_of_the_arbiter_is_known_not_to_be_survived_and_is_not_drilled()
    {
        await using var lab = await Up(arbiterZone: "a");

        var plan = await Run(lab, "plan", "--fail", "a", "--json");
        var drill = await Run(lab, "drill", "run", "power-off", "a", "--guests", "all");

        Assert.False((bool)JsonNode.Parse(plan.Output)!["keepsQuorum"]!);
        Assert.Contains("quorum", drill.Error, StringComparison.Ordinal);
        Assert.Equal(2, drill.ExitCode);
        await lab.Until(
            "pve5",
            status => status["resources"]!.AsArray().Select(guest => (string?)guest!["protection"]?["zoneState"])
                .SequenceEqual(["unprotected", "unprotected", "protected", "protected"]),
            "the verdicts for the zones");
    }

    private static SortedDictionary<string, string> Targets(JsonNode report, string guests) =>
        new(report[guests]!.AsArray().ToDictionary(guest => (string)guest!["id"]!, guest => (string)guest!["to"]!));

    private async Task<RunningLab> Up(string arbiterZone, params string[] options)
    {
        var zones = Path.Combine(_scratch.Folder, "zones.conf");
        var labels = $"pve1.zone = a, pve2.zone = a, pve3.zone = b, pve4.zone = b, pve5.zone = {arbiterZone}";
        await File.WriteAllTextAsync(zones, $"akkaha.nodes {{ {labels} }}");
        var lab = "--nodes 4 --arbiter --watchdog --hypervisor embedded --power controller --vms 4".Split(' ');
        return await RunningLab.Up(_scratch.Folder, [.. lab, "--settings", zones, .. options]);
    }

    private async Task AddCanary(RunningLab lab, string id, string node)
    {
        var disk = Path.Combine(lab.Folder, "shared", $"canary-{node}.raw");
        var added = await Run(lab, "drill", "canary", id, "--disk", $"lab:{disk}", "--on", node, "--wait");
        Assert.True(added.ExitCode == 0, added.Error);
    }

    private async Task<JsonNode> Json(RunningLab lab, params string[] command)
    {
        var result = await Run(lab, [.. command, "--json"]);
        Assert.True(result.ExitCode == 0, result.Output + result.Error);
        return JsonNode.Parse(result.Output)!;
    }

    private Task<Akkaha.Result> Run(RunningLab lab, params string[] command) =>
        Akkaha.Run(_scratch.Folder, [.. command, "--config", lab.Config("pve5")]);
}
