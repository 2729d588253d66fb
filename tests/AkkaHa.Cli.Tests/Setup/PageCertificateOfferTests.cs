using AkkaHa.Cli.Setup;
using AkkaHa.Devices.Linux.Security;
using AkkaHa.Node.Settings;

namespace AkkaHa.Cli.Tests.Setup;

public sealed class PageCertificateOfferTests : IDisposable
{
    private readonly Scratch _scratch = new();

    public void Dispose() => _scratch.Dispose();

    [Theory]
    [InlineData("pve-ssl", "pve-ssl")]
    [InlineData("pveproxy-ssl", "pve-ssl", "pveproxy-ssl")]
    public async Task Setup_uses_the_certificate_that_pveproxy_uses(string expected, params string[] present)
    {
        foreach (var file in present.SelectMany(name => new[] { $"{name}.pem", $"{name}.key" }))
            _scratch.File(file, "");
        var offer = new PageCertificateOffer(_scratch.Folder);

        var config = _scratch.File("node.conf", $$"""
            akkaha { node = pve1, data-directory = /var/lib/akkaha, nodes.pve1.address = "127.0.0.1:4400" }
            {{await offer.SettingsAsync(isWanted: true)}}
            """);

        var path = Path.Combine(_scratch.Folder, expected);
        Assert.Equal(new PemCertificate($"{path}.pem", $"{path}.key"), SettingsReader.ReadFile(config).Api.Certificate);
        Assert.Empty(await offer.SettingsAsync(isWanted: false));
        Assert.Equal(await offer.SettingsAsync(isWanted: true), await offer.SettingsAsync(isWanted: null));
    }

    [Fact]
    public async Task Another_host_is_offered_nothing()
    {
        var offer = new PageCertificateOffer(_scratch.Folder);

        Assert.Empty(await offer.SettingsAsync(isWanted: null));
        await Assert.ThrowsAsync<FormatException>(() => offer.SettingsAsync(isWanted: true));
    }
}
