using AkkaHa.Node.Checks;

namespace AkkaHa.Node.Tests.Checks;

public sealed class UpsCheckTests
{
    [Theory]
    [InlineData("# MONITOR example@host 1 a b secondary\n", null)]
    [InlineData("MINSUPPLIES 1\r\n MONITOR\t\"ups@pve1\" 1 a b secondary\r\n", "ups@pve1")]
    public void The_UPS_of_another_host_is_found(string upsmonConf, string? ups) =>
        Assert.Equal(ups, Checklist.MonitoredUps(upsmonConf));

    [Theory]
    [InlineData("SHUTDOWNCMD \"/usr/bin/akkaha cluster shutdown --power-off || /sbin/shutdown -h +0\"\n", true)]
    [InlineData("# SHUTDOWNCMD \"akkaha cluster shutdown\"\nSHUTDOWNCMD \"/usr/lib/akkaha/nut-shutdown 5m\"\n", false)]
    public void A_shutdown_command_without_the_helper_is_found(string upsmonConf, bool isDirect) =>
        Assert.Equal(isDirect, Checklist.ShutsDownDirectly(upsmonConf));
}
