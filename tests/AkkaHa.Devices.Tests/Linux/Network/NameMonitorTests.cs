using System.Net;
using AkkaHa.Devices.Linux.Network;

namespace AkkaHa.Devices.Tests.Linux.Network;

[Trait("Tier", "Quick")]
public sealed class NameMonitorTests
{
    [Fact]
    public async Task A_daemon_that_starts_without_DNS_uses_the_last_known_address_and_says_so()
    {
        using var folder = new TempFolder();
        // The resolver rejects a label of this length without asking a server.
        var (host, address) = (new string('n', 64), IPAddress.Parse("127.0.0.9"));
        var first = new NameMonitor(Real.Pve1, folder["addresses"]) { LookUp = (_, _) => Task.FromResult(address) };
        await first.PollAsync([host, "127.0.0.1"], default);
        Assert.Empty(first.Problems);
        NodeAddresses.Remember(host, IPAddress.None);

        var second = new NameMonitor(Real.Pve1, folder["addresses"]);
        await second.PollAsync([host], default);

        Assert.Equal(address, await NodeAddresses.ResolveAsync(host));
        Assert.Contains("it uses 127.0.0.9", Assert.Single(second.Problems).Text, StringComparison.Ordinal);
    }
}
