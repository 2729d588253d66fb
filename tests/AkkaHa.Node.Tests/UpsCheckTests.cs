using AkkaHa.Node.Checks;

namespace AkkaHa.Node.Tests;

public sealed class UpsCheckTests
{
    [Theory]
    [InlineData("# MONITOR example@host 1 a b secondary\n", null)]
    [InlineData("MINSUPPLIES 1\r\n MONITOR\t\"ups@pve1\" 1 a b secondary\r\n", "ups@pve1")]
    public void The_UPS_of_another_host_is_found(string upsmonConf, string? ups) =>
        Assert.Equal(ups, Checklist.MonitoredUps(upsmonConf));
}
