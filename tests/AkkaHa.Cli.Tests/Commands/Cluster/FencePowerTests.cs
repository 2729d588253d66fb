using System.Diagnostics;
using System.Text.Json.Nodes;

namespace AkkaHa.Cli.Tests.Commands.Cluster;

[Collection(LabCollection.Name)]
[Trait("Tier", "Long")]
public sealed class FencePowerTests : IDisposable
{
    private readonly Scratch _scratch = new();

    public void Dispose() => _scratch.Dispose();

    [Fact]
    public async Task Powering_a_node_off_recovers_its_guests_and_powering_it_on_brings_it_back()
    {
        await using var lab = await RunningLab.Up(_scratch.Folder, "--hypervisor", "embedded", "--power", "controller", "--vms", "3");
        Task<Akkaha.Result> Fence(params string[] words) => Akkaha.Run(_scratch.Folder, ["fence", .. words, "--config", lab.Config("pve1")]);

        var unknown = await Fence("off", "pve9");
        Assert.Equal(
            (2, true),
            (unknown.ExitCode, unknown.Error.Contains("pve9: it is not a cluster node", StringComparison.Ordinal)));
        var alive = await Fence("confirm", "pve3", "--i-know-it-is-off");
        Assert.Equal((2, true), (alive.ExitCode, alive.Error.Contains("pve3: it is online", StringComparison.Ordinal)));
        var careless = await Fence("confirm", "pve3");
        Assert.Equal(
            (2, true),
            (careless.ExitCode, careless.Error.Contains("Verify that pve3 is powered off", StringComparison.Ordinal)));

        var off = await Fence("off", "pve3", "--why", "a fan is loud");
        Assert.True(off.ExitCode == 0, off.Error);
        await lab.Until("pve1", s => Condition(s, "pve3") == "offline" && s["resources"]!.AsArray().All(r => (string)r!["actual"]! == "started"), "the recovery from pve3");
        Assert.Equal(0, (await Fence("off", "pve3")).ExitCode);

        Akkaha.Result on;
        do
        {
            on = await Fence("on", "pve3");
            Assert.True(on.ExitCode == 0 || on.Error.Contains(
                "it is being powered off", StringComparison.Ordinal), on.Error);
        }
        while (on.ExitCode != 0);

        await lab.Until("pve1", s => Condition(s, "pve3") == "online", "the return of pve3");
        var history = await Fence("history");
        Assert.Contains("a fan is loud", history.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_manual_confirmation_proves_a_node_off_when_no_device_can()
    {
        await using var lab = await RunningLab.Up(_scratch.Folder, "--hypervisor", "embedded", "--power", "none", "--vms", "3");
        const string Gap = "Nothing can prove pve1, pve2, pve3 off after a failure";
        Assert.Contains(Gap, (await lab.Status("pve1")).ToJsonString(), StringComparison.Ordinal);
        Assert.Contains(Gap, (await Akkaha.Run(_scratch.Folder, "doctor", "--config", lab.Config("pve1"))).Output, StringComparison.Ordinal);
        Assert.Contains(Gap, lab.DaemonLog("pve1"), StringComparison.Ordinal);

        using (var cut = Process.Start(Path.Combine(lab.Folder, "machines", "pve3", "power.sh"), ["off"]))
            await cut.WaitForExitAsync();
        var status = await lab.Until("pve1", s => Condition(s, "pve3") == "lost", "the loss of pve3");
        Assert.Contains("akkaha fence confirm pve3 --i-know-it-is-off", status.ToJsonString(), StringComparison.Ordinal);

        Akkaha.Result word;
        do
        {
            word = await Akkaha.Run(_scratch.Folder, "fence", "confirm", "pve3", "--i-know-it-is-off", "--config", lab.Config("pve1"));
            // The voters may not know yet that the node is lost, or may just have granted it a lease.
            Assert.True(word.ExitCode == 0 || word.Error.Contains("a moment", StringComparison.Ordinal), word.Error);
        }
        while (word.ExitCode != 0);

        status = await lab.Until("pve1", s => s["resources"]!.AsArray().All(r => (string)r!["actual"]! == "started"), "the recovery from pve3");
        Assert.Contains("proven off by the word of", status.ToJsonString(), StringComparison.Ordinal);
    }

    [NamespacesFact]
    public async Task A_manual_confirmation_is_refused_while_the_host_responds_without_its_daemon()
    {
        await using var lab = await RunningLab.Up(_scratch.Folder, "--hypervisor", "embedded", "--power", "none", "--vms", "3", "--namespaces");
        using (var daemon = Process.GetProcessById(lab.DaemonPid("pve3")))
            daemon.Kill();
        await lab.Until("pve1", s => Condition(s, "pve3") == "lost", "the loss of pve3");

        var word = await Akkaha.Run(_scratch.Folder, "fence", "confirm", "pve3", "--i-know-it-is-off", "--config", lab.Config("pve1"));

        Assert.Contains("pve3: a host responds at its address, so it is on.", word.Error, StringComparison.Ordinal);
        Assert.Equal("lost", Condition(await lab.Status("pve1"), "pve3"));
    }

    private static string Condition(JsonNode status, string node) =>
        (string)status["nodes"]!.AsArray().Single(n => (string)n!["name"]! == node)!["condition"]!;
}
