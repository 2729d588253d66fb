using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using AkkaHa.Client;
using AkkaHa.Devices.Linux.Security;

namespace AkkaHa.Api.Tests;

public sealed class SiteCertificateTests : IDisposable
{
    private const string Name = "pve1.example.org";

    private readonly string _root = Directory.CreateTempSubdirectory("akkaha-site-").FullName;
    private readonly X509Certificate2 _siteRoot = Create("CN=site root", null, isAuthority: true);
    private readonly List<string> _warnings = [];
    private readonly PemCertificate _files;
    private readonly SiteCertificate _site;

    public SiteCertificateTests()
    {
        _files = new($"{_root}/chain.pem", $"{_root}/key.pem");
        _site = new(_files, _warnings.Add);
    }

    public void Dispose() => Directory.Delete(_root, recursive: true);

    [Fact]
    public async Task A_browser_gets_the_site_certificate_with_its_chain_and_the_new_one_after_a_change()
    {
        var first = Save();
        using var stop = new CancellationTokenSource(TimeSpan.FromSeconds(60));
        _site.Refresh();
        var following = _site.FollowAsync(TimeProvider.System, stop.Token);
        await using var api = await ServedApi.StartWithNetwork(site: _site);
        Assert.Equal(first, await Presented(api, Name, _siteRoot));

        var second = Save();

        while (await Presented(api, Name, _siteRoot) != second)
            await Task.Delay(100, stop.Token);
        await stop.CancelAsync();
        await following;
    }

    [Fact]
    public async Task A_client_that_uses_the_address_still_gets_the_node_certificate_and_signs_in_with_its_own()
    {
        Save();
        _site.Refresh();
        await using var api = await ServedApi.StartWithNetwork(site: _site);
        using var alice = api.Guest(certificate: X509CertificateLoader.LoadPkcs12FromFile(api.File("alice.p12"), null));

        Assert.Equal("admin", (await alice.GetFromJsonAsync<Session>("/v1/session", ApiJson.Options))!.Role);
    }

    [Fact]
    public async Task The_previous_certificate_stays_while_the_key_does_not_match()
    {
        var first = Save();
        _site.Refresh();
        await using var api = await ServedApi.StartWithNetwork(site: _site);

        await File.WriteAllTextAsync(_files.KeyFile, _siteRoot.GetRSAPrivateKey()!.ExportPkcs8PrivateKeyPem());
        _site.Refresh();
        _site.Refresh();

        Assert.Equal(first, await Presented(api, Name, _siteRoot));
        Assert.Contains("does not belong to the certificate", Assert.Single(_warnings), StringComparison.Ordinal);
    }

    [Fact]
    public void One_file_works_with_a_byte_order_mark_CRLF_and_the_chain_in_any_order()
    {
        using var own = Create($"CN={Name}", _siteRoot);
        var text = string.Join('\n', own.GetRSAPrivateKey()!.ExportRSAPrivateKeyPem(), _siteRoot.ExportCertificatePem(),
            own.ExportCertificatePem());
        File.WriteAllText(_files.CertificateFile, "\uFEFF" + text.ReplaceLineEndings("\r\n"));

        Assert.Equal(
            own.Thumbprint, (_files with { KeyFile = _files.CertificateFile }).Load().TargetCertificate.Thumbprint);
    }

    [Theory]
    [InlineData("encrypted", "is encrypted")]
    [InlineData("no key", "holds no private key")]
    [InlineData("der", "holds no certificate in PEM format")]
    [InlineData("missing", "cannot be read")]
    public void An_unusable_file_gets_a_message_with_the_cause(string fault, string message)
    {
        Save();
        var encryption = new PbeParameters(PbeEncryptionAlgorithm.Aes128Cbc, HashAlgorithmName.SHA256, 1);
        if (fault == "missing")
            File.Delete(_files.KeyFile);
        else if (fault == "der")
            File.WriteAllBytes(_files.CertificateFile, _siteRoot.RawData);
        else
            File.WriteAllText(_files.KeyFile, fault == "no key"
                ? ""
                : _siteRoot.GetRSAPrivateKey()!.ExportEncryptedPkcs8PrivateKeyPem("a", encryption));

        Assert.Contains(
            message, Assert.Throws<InvalidOperationException>(_files.Load).Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("https://pve2.example.org:4480", true)]
    [InlineData("https://pve2.elsewhere.example:4480", false)]
    public void Under_the_site_domain_the_page_fails_over_within_that_domain(string origin, bool isPeer)
    {
        var request = new Microsoft.AspNetCore.Http.DefaultHttpContext().Request;
        (request.Scheme, request.Host, request.Headers.Origin) = ("https", new(Name, 4480), origin);
        var peers = new PeerApis(ServedApi.Nodes);

        Assert.Equal(["https://pve2.example.org:4480"], peers.UrlsFor(request));
        Assert.Equal(isPeer, peers.IsPeerOrigin(request));
    }

    private static async Task<string> Presented(ServedApi api, string name, X509Certificate2 trusted)
    {
        using var connection = new TcpClient();
        await connection.ConnectAsync(IPAddress.Loopback, new Uri(api.Address).Port);
        await using var tls = new SslStream(connection.GetStream());
        await tls.AuthenticateAsClientAsync(new SslClientAuthenticationOptions
        {
            TargetHost = name,
            AllowTlsResume = false,
            CertificateChainPolicy = new()
            {
                TrustMode = X509ChainTrustMode.CustomRootTrust,
                CustomTrustStore = { trusted },
                RevocationMode = X509RevocationMode.NoCheck,
            },
        });
        return tls.RemoteCertificate!.GetCertHashString();
    }

    private static X509Certificate2 Create(string subject, X509Certificate2? issuer, bool isAuthority = false)
    {
        var key = RSA.Create(2048);
        var request = new CertificateRequest(subject, key, HashAlgorithmName.SHA256, RSASignaturePadding.Pkcs1);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(isAuthority, false, 0, true));
        return issuer is null
            ? request.CreateSelfSigned(DateTimeOffset.UtcNow.AddDays(-1), DateTimeOffset.UtcNow.AddDays(90))
            : request.Create(issuer, issuer.NotBefore, issuer.NotAfter, RandomNumberGenerator.GetBytes(8))
                .CopyWithPrivateKey(key);
    }

    /// <summary>Writes a new certificate as an ACME client does, and returns its thumbprint.</summary>
    private string Save()
    {
        using var intermediate = Create($"CN={Guid.NewGuid()}", _siteRoot, isAuthority: true);
        using var own = Create($"CN={Name}", intermediate);
        File.WriteAllText(
            _files.CertificateFile, $"{own.ExportCertificatePem()}\n{intermediate.ExportCertificatePem()}\n");
        File.WriteAllText(_files.KeyFile, own.GetRSAPrivateKey()!.ExportPkcs8PrivateKeyPem());
        return own.Thumbprint;
    }
}
