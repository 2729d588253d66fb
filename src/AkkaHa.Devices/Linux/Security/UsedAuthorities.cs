using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;

namespace AkkaHa.Devices.Linux.Security;

/// <summary>Finds the trusted root that has issued a node's certificate.</summary>
internal sealed class UsedAuthorities(CertificateFiles files)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);

    private readonly CertificateContent _content = files.Read();

    /// <summary>This node's root in PEM; null if none is trusted.</summary>
    public string? Own()
    {
        using var chain = new X509Chain { ChainPolicy = _content.Policy() };
        chain.ChainPolicy.ExtraStore.AddRange(_content.Others);
        return chain.Build(_content.Own) ? RootOf(chain) : null;
    }

    /// <summary>The root of a node's certificate; null if it does not answer, or is not trusted.</summary>
    public async Task<string?> OfPeerAsync(string host, int port, TimeProvider time)
    {
        string? root = null;
        var options = new SslClientAuthenticationOptions
        {
            TargetHost = host,
            CertificateChainPolicy = _content.Policy(),
            ClientCertificateContext = SslStreamCertificateContext.Create(_content.Own, _content.Others, offline: true),
            RemoteCertificateValidationCallback = (_, _, chain, errors) =>
            {
                // A certificate may name its node instead of its address, and only its issuer matters here.
                var isTrusted = (errors & ~SslPolicyErrors.RemoteCertificateNameMismatch) == SslPolicyErrors.None;
                root = isTrusted ? RootOf(chain!) : null;
                return isTrusted;
            },
        };
        using var limit = new CancellationTokenSource(Timeout, time);
        try
        {
            using var client = new TcpClient();
            await client.ConnectAsync(host, port, limit.Token).ConfigureAwait(false);
            await using var tls = new SslStream(client.GetStream());
            await tls.AuthenticateAsClientAsync(options, limit.Token).ConfigureAwait(false);
        }
        catch (Exception e)
            when (e is SocketException or IOException or AuthenticationException or OperationCanceledException)
        {
            // The peer may end the handshake after it has shown its certificate.
        }

        return root;
    }

    private static string RootOf(X509Chain chain) => chain.ChainElements[^1].Certificate.ExportCertificatePem();
}
