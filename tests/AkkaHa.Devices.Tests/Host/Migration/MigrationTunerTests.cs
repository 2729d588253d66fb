using AkkaHa.Core.Model;
using AkkaHa.Devices.Host.Migration;
using AkkaHa.Devices.Hypervisors;

namespace AkkaHa.Devices.Tests.Host.Migration;

public sealed class MigrationTunerTests
{
    [Theory]
    [InlineData(1, "300 600 1200 2400 3000")]
    [InlineData(200, "300 3000")]
    [InlineData(1000, "300")]
    public void The_downtime_grows_to_its_limit_only_after_memory_was_sent_again(int secondsPerPass, string steps) =>
        Assert.Equal(steps, Steps(new MigrationLimits { MaxDowntime = TimeSpan.FromSeconds(3) }, secondsPerPass));

    [Fact]
    public void Without_a_maximum_the_downtime_stays() => Assert.Equal("300", Steps(new MigrationLimits(), 1));

    private static string Steps(MigrationLimits limits, int secondsPerPass)
    {
        var tuner = new MigrationTuner(ResourceId.Vm(1), limits);
        var steps = new List<double>();
        for (var second = 0; tuner.ReasonToAbort(TimeSpan.FromSeconds(second)) is null; second++)
        {
            tuner.Observe(new(1, 1, 2) { Pass = 1 + (second / secondsPerPass) }, TimeSpan.FromSeconds(second));
            steps.Add(tuner.Downtime.TotalMilliseconds);
        }

        return string.Join(' ', steps.Distinct());
    }
}
