using AkkaHa.Devices.Host.Migration;
using AkkaHa.Devices.Linux.Network;

namespace AkkaHa.Devices.Tests.Linux.Network;

[Trait("Tier", "Quick")]
public sealed class HostTextTests
{
    [Theory]
    [InlineData("pve1", "pve1", "pve1")]
    [InlineData("10.0.0.1", "10.0.0.1", "10.0.0.1")]
    [InlineData("fd00::1", "[fd00::1]", "fd00::1")]
    [InlineData("[fd00::1]", "[fd00::1]", "fd00::1")]
    public void Both_forms_of_a_host_give_the_same_text(string host, string bracketed, string bare)
    {
        Assert.Equal((bracketed, bare), (HostText.Bracketed(host), HostText.Bare(host)));
        Assert.Equal($"tcp:{bracketed}:0", ListenAddress.Of(host));
        Assert.Equal(bracketed, ListenAddress.HostOf(ListenAddress.Of(host)));
        Assert.Equal((bracketed, 4400), HostText.Split($"{host}:4400"));
    }

    [Theory]
    [InlineData("pve1")]
    [InlineData(":4400")]
    [InlineData("pve1:0")]
    [InlineData("pve1:65536")]
    [InlineData("fd00:a::3")]
    [InlineData("[fd00::1]")]
    [InlineData("[pve1]:4400")]
    [InlineData("[[fd00::1]]:4400")]
    [InlineData("[fd00::1]:80:4400")]
    public void An_endpoint_needs_one_host_and_one_port(string text) => Assert.Null(HostText.Split(text));

    [Fact]
    public void The_canonical_form_is_that_of_a_browsers_origin() =>
        Assert.Equal("[fd00::a]", HostText.Canonical("FD00:0:0::0A"));
}
