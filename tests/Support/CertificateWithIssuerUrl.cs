using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace AkkaHa.TestSupport;

/// <summary>A certificate of an unknown issuer, with a URL for that issuer that leads to a local listener.</summary>
internal sealed class CertificateWithIssuerUrl : IDisposable
{
    private readonly TcpListener _issuer = new(IPAddress.Loopback, 0);

    public CertificateWithIssuerUrl()
    {
        _issuer.Start();
        using var issuerKey = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=peer", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(
            new X509AuthorityInformationAccessExtension(null, [$"http://{_issuer.LocalEndpoint}/issuer.cer"]));
        var now = DateTimeOffset.UtcNow;
        using var issued = request.Create(
            new("CN=unknown"), X509SignatureGenerator.CreateForECDsa(issuerKey), now.AddDays(-1), now.AddDays(1), [1]);
        // Offline, so that only the other side can cause a download.
        Context = SslStreamCertificateContext.Create(issued.CopyWithPrivateKey(key), null, offline: true);
    }

    public SslStreamCertificateContext Context { get; }

    public bool WasUrlRequested => _issuer.Pending();

    /// <summary>Presents the certificate to the client of an HTTPS request, and waits until that has ended.</summary>
    public async Task PresentToAsync(Func<Uri, Task> request)
    {
        using var server = new TcpListener(IPAddress.Loopback, 0);
        server.Start();
        var requesting = request(new Uri($"https://{server.LocalEndpoint}/"));
        using var client = await server.AcceptTcpClientAsync();
        await using var tls = new SslStream(client.GetStream());
        var options = new SslServerAuthenticationOptions { ServerCertificateContext = Context };
        await Record.ExceptionAsync(() => tls.AuthenticateAsServerAsync(options));
        await requesting;
    }

    public void Dispose() => _issuer.Dispose();
}
