using AkkaHa.Core.Model;
using AkkaHa.Devices.Fencing.Agents;

namespace AkkaHa.Devices.Tests.Fencing;

[Requires("fence_scsi")]
public sealed class ReservationKeysTests
{
    [Theory]
    [InlineData("id")]
    [InlineData("hash")]
    public async Task A_Corosync_name_gives_the_key_that_fence_scsi_derives(string method)
    {
        using var folder = new TempFolder();
        var cmap = folder.Script("cmapctl", """
            [ "$1" = nodelist ] || exec echo 'totem.cluster_name (str) = site'
            printf 'nodelist.node.%s.name (str) = %s\n' 0 pve11 12 pve1
            """);
        var parameters = new Dictionary<string, string> { ["corosync-cmap-path"] = cmap, ["key_value"] = method };
        var settings = new AgentSettings("san", "fence_scsi", parameters)
        {
            Plugs = new Dictionary<NodeName, string> { [Real.Pve1] = "pve1" },
        };

        var keys = await new ReservationKeys(settings, Real.Tools, Real.Pve1).ReadAsync(CancellationToken.None);

        var derived = await Real.RunAsync("/usr/bin/python3", "-c", $$"""
            import runpy, shutil
            options = {"--corosync-cmap-path": "{{cmap}}", "--key-value": "{{method}}", "--plug": "pve1"}
            print(runpy.run_path(shutil.which("fence_scsi"))["generate_key"](options))
            """);
        Assert.Equal(derived.Output.Trim(), $"{keys[Real.Pve1]:x8}");
    }
}
