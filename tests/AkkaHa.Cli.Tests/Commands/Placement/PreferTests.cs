namespace AkkaHa.Cli.Tests.Commands.Placement;

[Collection(LabCollection.Name)]
[Trait("Tier", "Long")]
public sealed class PreferTests : IDisposable
{
    private readonly Scratch _scratch = new();

    public void Dispose() => _scratch.Dispose();

    [Fact]
    public async Task One_command_sets_the_preferred_node_and_moves_the_guest_there()
    {
        await using var lab = await RunningLab.Up(_scratch.Folder, "--hypervisor", "embedded", "--power", "controller", "--vms", "1");
        async Task<Akkaha.Result> Give(params string[] command) => await Akkaha.Run(_scratch.Folder, [.. command, "--config", lab.Config("pve1")]);
        async Task<string> Home(string? wanted = null) => (string)(await lab.Until(
            "pve1", status => (string?)status["resources"]![0]!["actual"] == "started" && (wanted is null || (string?)status["resources"]![0]!["node"] == wanted), $"vm:100 to run on {wanted}"))["resources"]![0]!["node"]!;
        var target = await Home() == "pve3" ? "pve2" : "pve3";

        // An embedded guest moves by a restart.
        Assert.Contains(
            "give --allow-downtime", (await Give("prefer", "vm:100", target)).Error, StringComparison.Ordinal);
        var preferred = await Give("prefer", "vm:100", target, "--allow-downtime");

        Assert.True(preferred.ExitCode == 0, preferred.Error);
        Assert.Contains($"vm:100 moves to {target} now", preferred.Error, StringComparison.Ordinal);
        await Home(target);

        var none = await Give("prefer", "vm:100", "none");
        Assert.True(none.ExitCode == 0, none.Error);
        Assert.DoesNotContain("prefers-", (await Give("resource", "show", "vm:100")).Output, StringComparison.Ordinal);
        // A group without failback: the guest stays, and the command says so.
        Assert.Equal(0, (await Give("group", "add", "first", "pve1=1")).ExitCode);
        Assert.Contains($"vm:100 stays on {target}", (await Give("set", "vm:100", "--group", "first")).Error, StringComparison.Ordinal);

        Assert.Equal(0, (await Give("group", "set", "first", "--restricted", "on", "--allow-downtime")).ExitCode);
        await Home("pve1");
        var refused = await Give("prefer", "vm:100", target);
        Assert.Equal(2, refused.ExitCode);
        Assert.Contains($"akkaha group set first pve1=2 {target}=1 --failback on", refused.Error, StringComparison.Ordinal);

        Assert.Equal(
            0, (await Give("group", "set", "first", "pve1", target, "--avoid", "on", "--allow-downtime")).ExitCode);
        await Home(target == "pve3" ? "pve2" : "pve3");
        Assert.Contains("\"avoid\": true", (await Give("group", "list", "--json")).Output, StringComparison.Ordinal);
        Assert.Equal(0, (await Give("set", "vm:100", "--rebalance", "off")).ExitCode);
        Assert.Matches("rebalance: +off", (await Give("resource", "show", "vm:100")).Output);
    }
}
