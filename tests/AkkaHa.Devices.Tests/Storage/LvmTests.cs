using AkkaHa.Devices.Processes;
using AkkaHa.Devices.Storage.San;

namespace AkkaHa.Devices.Tests.Storage;

[Trait("Tier", "Quick")]
public sealed class LvmTests
{
    [Fact]
    public async Task A_group_is_found_by_an_LVM_that_does_not_know_autoactivation()
    {
        var lvm = new Lvm(new OldLvm());

        Assert.Equal(["/dev/sdb"], Assert.Single(await lvm.GroupsAsync("vg")).PhysicalVolumes);
        Assert.Null(await lvm.IsAutoActivatedAsync("vg"));
    }

    /// <summary>The <c>vgs</c> of LVM 2.03.11.</summary>
    private sealed class OldLvm : IToolRunner
    {
        private static readonly Dictionary<string, string> Fields =
            new() { ["vg_name"] = "vg", ["vg_seqno"] = "3", ["vg_lock_type"] = "", ["pv_name"] = "/dev/sdb" };

        public Task<ToolResult> RunAsync(ToolCommand command, CancellationToken cancellationToken = default)
        {
            var values = command.Arguments[^2].Split(',').Select(Fields.GetValueOrDefault).ToList();
            return Task.FromResult(values.Contains(null)
                ? new ToolResult(new(5, null), false, "", "Unrecognised field", TimeSpan.Zero)
                : new ToolResult(new(0, null), false, string.Join('|', values), "", TimeSpan.Zero));
        }
    }
}
