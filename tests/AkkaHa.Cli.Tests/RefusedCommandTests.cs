using System.Text.RegularExpressions;

namespace AkkaHa.Cli.Tests;

/// <summary>Errors that only a running cluster can detect.</summary>
[Collection(LabCollection.Name)]
[Trait("Tier", "System")]
public sealed partial class RefusedCommandTests : IDisposable
{
    private readonly Scratch _scratch = new();

    public void Dispose() => _scratch.Dispose();

    [Fact]
    public async Task A_command_that_is_invalid_for_the_cluster_is_refused_with_the_expected_values_and_changes_nothing()
    {
        await using var lab = await RunningLab.Up(_scratch.Folder, "--hypervisor", "embedded", "--power", "controller", "--vms", "1");
        async Task<Akkaha.Result> Give(params string[] command) => await Akkaha.Run(_scratch.Folder, [.. command, "--config", lab.Config("pve2")]);

        // A repeated command changes nothing.
        foreach (var _ in (int[])[1, 2])
            Assert.Equal(0, (await Give("group", "add", "web", "pve1=1", "pve2=2")).ExitCode);
        var changed = await Give("set", "vm:100", "--group", "web");
        Assert.True(changed.ExitCode == 0, changed.Error);
        var before = (await Give("resource", "show", "vm:100")).Output;
        var digest = long.Parse(Digest().Match(before).Groups[1].Value);

        (string[] Command, string Error)[] refused =
        [
            (["set", "vm:999", "--state", "stopped"], "vm:999: there is no such resource. See 'akkaha resource list'"),
            (["migrate", "vm:100", "pve9"], "pve9 is not a cluster node; expected one of pve1, pve2, pve3"),
            (["maintenance", "pve9", "--enable"],
                "pve9: it is not a cluster node, or was never admitted; expected one of pve1, pve2, pve3"),
            (["plan", "--fail", "pve9"], "pve9 is not a cluster node"),
            (["group", "add", "far", "pve9=1"],
                "pve9 is not a cluster node; expected one or more of pve1, pve2, pve3"),
            (["set", "vm:100", "--group", "far"], "there is no group far; expected one of web"),
            (["group", "remove", "far"], "there is no group far; expected one of web"),
            (["group", "remove", "web"], "web: it is in use by vm:100. Remove them from the group first"),
            (["add", "vm:200", "--disk", "nowhere:/200.raw"], "nowhere"),
            (["set", "vm:100", "--state", "stopped", "--digest", $"{digest - 1}"],
                $"vm:100: it was changed in the meantime (its digest is {digest},"),
        ];
        foreach (var (command, error) in refused)
        {
            var result = await Give(command);
            Assert.True(result.ExitCode == 2, $"{string.Join(' ', command)} ended with {result.ExitCode}: {result.Output}{result.Error}");
            Assert.Contains(error, result.Error, StringComparison.Ordinal);
        }

        Assert.Equal(before, (await Give("resource", "show", "vm:100")).Output);
        // Reuse the lab to check that it can lose a node: its only guest is small.
        Assert.Contains("Any one node may fail", (await Give("doctor")).Output, StringComparison.Ordinal);
        Assert.Contains("A crashed daemon has 60 s", (await Give("doctor")).Output, StringComparison.Ordinal);
        Assert.Single((await lab.Status("pve3"))["resources"]!.AsArray());
        // The disk may be created later, so the guest is accepted with a warning.
        var added = await Give("add", "vm:101", "--disk", "lab:none.raw", "--state", "stopped");
        Assert.Equal(0, added.ExitCode);
        Assert.Contains($"there is no {lab.Folder}/shared/none.raw", added.Error, StringComparison.Ordinal);

        // An embedded guest cannot migrate live, so it is restarted when it leaves and when it returns.
        var home = (string)(await lab.Status("pve3"))["resources"]![0]!["node"]!;
        foreach (var order in (string[][])[["--enable", "--wait"], ["--disable"]])
        {
            var unasked = await Give(["maintenance", home, .. order]);
            Assert.Equal(2, unasked.ExitCode);
            Assert.Contains("vm:100 cannot migrate live", unasked.Error, StringComparison.Ordinal);
            Assert.Equal(0, (await Give(["maintenance", home, .. order, "--allow-downtime"])).ExitCode);
        }
    }

    [GeneratedRegex(@"digest: +(\d+)")]
    private static partial Regex Digest();
}
