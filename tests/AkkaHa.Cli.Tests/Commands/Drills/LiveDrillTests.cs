using System.Globalization;
using System.Text.Json.Nodes;

namespace AkkaHa.Cli.Tests.Commands.Drills;

[Collection(LabCollection.Name)]
[Trait("Tier", "Long")]
public sealed class LiveDrillTests : IDisposable
{
    private readonly Scratch _scratch = new();

    public void Dispose() => _scratch.Dispose();

    [Fact]
    public async Task Drill_reports_of_a_live_cluster_match_its_events()
    {
        await using var lab = await RunningLab.Up(_scratch.Folder, "--hypervisor", "embedded", "--power", "controller", "--vms", "3");
        var config = lab.Config("pve1");
        var canary = await Akkaha.Run(_scratch.Folder, "drill", "canary", "vm:900", "--disk", $"lab:{Path.Combine(lab.Folder, "shared", "canary.raw")}", "--config", config);
        Assert.True(canary.ExitCode == 0, canary.Error);
        var status = await lab.Until(
            "pve1", s => s["resources"]!.AsArray().Count(r => (string)r!["actual"]! == "started") == 4, "the canary");
        // The CRM records the power cut, and its events are out of reach while its host is off.
        var victim = (string)status["crmNode"]! == "pve2" ? "pve3" : "pve2";

        // This hypervisor cannot migrate live, and a drill stops only the guests that it is meant to test.
        var refused = await Akkaha.Run(_scratch.Folder, "drill", "run", "power-off", victim, "--config", config);
        Assert.True(refused.ExitCode == 2, refused.Output + refused.Error);
        Assert.Contains("cannot migrate live", refused.Error, StringComparison.Ordinal);

        var report = await Drill(config, "power-off", victim, "--guests", "all");
        Assert.Equal(0, (long)report["conflicts"]!);
        var vms = report["vms"]!.AsArray();
        Assert.NotEmpty(vms);
        Assert.Equal((double)report["failoverSeconds"]!, vms.Max(vm => (double)vm!["recoverySeconds"]!));
        // The output is a sequence of JSON objects.
        var told = (await Akkaha.Run(_scratch.Folder, "events", "--json", "--config", config)).Output;
        var events = JsonNode.Parse($"[{told.Replace("}\n{", "},{", StringComparison.Ordinal)}]")!.AsArray();
        foreach (var vm in vms)
        {
            var struck = Times(events, "drill", victim, "powering off").Single();
            var runs = Times(events, "resource-started", (string)vm!["id"]!, $"runs on {vm["to"]}").Last();
            Assert.Equal((runs - struck).TotalSeconds, (double)vm["recoverySeconds"]!, tolerance: 0.5);
        }

        await lab.Until("pve1", s => s["nodes"]!.AsArray().All(n => (bool)n!["reachable"]!), "all votes: no drill is begun without them");
        var crm = await Drill(config, "crm");
        Assert.Contains(crm["timeline"]!.AsArray(), m => (string)m!["event"]! == "crm-active" && (string)m["subject"]! != (string)crm["node"]!);

        var exported = await Akkaha.Run(_scratch.Folder, "drill", "export", Path.Combine(_scratch.Folder, "reports"), "--config", config);
        Assert.True(exported.ExitCode == 0, exported.Error);
        Assert.Equal(2, Directory.GetFiles(Path.Combine(_scratch.Folder, "reports"), "*.md").Length);
    }

    private async Task<JsonNode> Drill(string config, params string[] what)
    {
        var drill = await Akkaha.Run(_scratch.Folder, ["drill", "run", .. what, "--json", "--config", config]);
        Assert.True(drill.ExitCode == 0, drill.Output + drill.Error);
        return JsonNode.Parse(drill.Output)!;
    }

    private static IEnumerable<DateTimeOffset> Times(JsonArray events, string kind, string subject, string text) =>
        from e in events
        where (string)e!["kind"]! == kind && (string)e["subject"]! == subject && ((string)e["text"]!).Contains(text, StringComparison.Ordinal)
        select DateTimeOffset.Parse((string)e["at"]!, CultureInfo.InvariantCulture);
}
