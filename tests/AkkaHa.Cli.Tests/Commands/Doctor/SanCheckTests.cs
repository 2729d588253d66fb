using AkkaHa.Cli.Commands.Doctor;
using AkkaHa.Devices.Storage.San;

namespace AkkaHa.Cli.Tests.Commands.Doctor;

[Trait("Tier", "Quick")]
public sealed class SanCheckTests
{
    [Theory]
    [InlineData("2|18 chk", 5, false, "queues for 90 s without a path")]
    [InlineData("2|4 chk", 5, true, "no_path_retry 18")]
    [InlineData("2|-", 10, true, "no_path_retry 9")]
    [InlineData("2|30 chk", 5, false, "queues for 150 s without a path")]
    [InlineData("2|4 chk", 5, true, "for this device in the multipaths section")]
    [InlineData("2|off", 5, true, "queues for 0 s")]
    [InlineData("2|on", 5, false, "queues without a limit")]
    [InlineData("0|42 sec", 5, true, "no working path")]
    public void Queueing_must_outlast_a_takeover_and_end(string state, int pollingSeconds, bool isProblem, string text)
    {
        var map = MultipathMap.Parse($"dm-0|mpatha|{state}".Split('|'))!;

        var finding = SanCheck.OfMap("san", map, TimeSpan.FromSeconds(pollingSeconds));

        Assert.Equal(isProblem, finding.IsProblem);
        Assert.Contains(text, finding.Text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("linear", false, null)]
    [InlineData("thin-pool", false, true)]
    [InlineData("thin-pool", true, false)]
    public void A_thin_pool_without_locks_is_a_problem(string type, bool hasLocks, bool? isProblem)
    {
        var group = new VolumeGroup("vg", "1", []) { HasLocks = hasLocks };

        Assert.Equal(isProblem, SanCheck.OfGroup("san", group, false, [new("data", type)]).SingleOrDefault()?.IsProblem);
    }

    [Theory]
    [InlineData(true, "vgchange --setautoactivation n vg")]
    [InlineData(null, "auto_activation_volume_list")]
    public void Automatic_activation_is_reported_with_its_remedy(bool? isAutoActivated, string remedy)
    {
        var finding = Assert.Single(SanCheck.OfGroup("san", new("vg", "1", []), isAutoActivated, []));

        Assert.Contains(remedy, finding.Text, StringComparison.Ordinal);
    }
}
