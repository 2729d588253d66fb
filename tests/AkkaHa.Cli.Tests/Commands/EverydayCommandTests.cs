using AkkaHa.Cli.Commands;

namespace AkkaHa.Cli.Tests.Commands;

[Collection(LabCollection.Name)]
public sealed class EverydayCommandTests : IDisposable
{
    private readonly Scratch _scratch = new();

    public void Dispose() => _scratch.Dispose();

    [Theory]
    [InlineData("web-01.a_b", true)]
    [InlineData("$(reboot)", false)]
    [InlineData("two words", false)]
    [InlineData("--force", false)]
    [InlineData("", false)]
    public void Completion_offers_no_name_that_the_shell_would_expand(string name, bool isOffered) =>
        Assert.Equal(isOffered, NameCompletion.IsPlain(name));

    [Fact]
    [Trait("Tier", "System")]
    public async Task A_guest_is_stopped_and_started_by_the_name_that_completion_offers()
    {
        await using var lab = await RunningLab.Up(_scratch.Folder, "--hypervisor", "embedded", "--power", "controller", "--vms", "1");
        await RunAsync("set", "vm:100", "--name", "web01");
        await RunAsync("group", "add", "fast", "pve1", "pve2", "pve3");

        Assert.Contains("web01", await SuggestAsync("stop", "w"));
        Assert.Contains("pve2", await SuggestAsync("migrate", "web01 "));
        Assert.Contains("fast", await SuggestAsync("set", "web01 --group "));
        foreach (var (command, state) in new[] { ("stop", "stopped"), ("start", "started") })
        {
            await RunAsync(command, "web01", "--wait");
            Assert.Equal(state, (string?)(await lab.Status("pve1"))["resources"]![0]!["actual"]);
        }

        async Task RunAsync(params string[] arguments)
        {
            var result = await Akkaha.Run(_scratch.Folder, [.. arguments, "--config", lab.Config("pve1")]);
            Assert.True(result.ExitCode == 0, result.Error);
        }

        async Task<string[]> SuggestAsync(string command, string rest)
        {
            var line = $"akkaha {command} --config {lab.Config("pve1")} {rest}";
            return (await Akkaha.Run(_scratch.Folder, [$"[suggest:{line.Length}]", line])).Output.Split('\n');
        }
    }
}
