using System.Runtime.CompilerServices;
using System.Text.Json.Nodes;

namespace AkkaHa.Cli.Tests;

[Collection(LabCollection.Name)]
[Trait("Tier", "System")]
[Requires("ceph-mon", "ceph-osd", "ceph", "qemu-system-x86_64")]
public sealed class CephFenceTests
{
    [Fact]
    public async Task Without_bmc_and_watchdog_a_frozen_nodes_guest_is_recovered_and_the_thawed_node_writes_nothing()
    {
        using var scratch = new Scratch();

        var documented = File.ReadLines(ManualPage())
            .Single(line => line.StartsWith("akkaha lab drill ", StringComparison.Ordinal));

        var result = await Akkaha.Run(scratch.Folder, [.. documented.Split(' ').Skip(1), "--json"]);

        Assert.True(result.ExitCode == 0, $"{result.Output}\n{result.Error}");
        Assert.Equal(0, (int)JsonNode.Parse(result.Output)!["conflicts"]!);
        Assert.Contains("Ceph has blocklisted", result.Output, StringComparison.Ordinal);
    }

    private static string ManualPage([CallerFilePath] string here = "") =>
        Path.Combine(Path.GetDirectoryName(here)!, "../../docs/ceph-fence.md");
}
