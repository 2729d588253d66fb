using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace AkkaHa.Devices.Linux.Security;

/// <summary>
/// Authenticates this node to API clients, and validates their certificates. Unlike a node, a client may sign in
/// without a certificate, and none is accepted outside its validity period. The files are read for every connection, so
/// they can be replaced while the node runs.
/// </summary>
internal sealed class ServerTls
{
    private const string ClientUse = "1.3.6.1.5.5.7.3.2";

    private readonly CertificateFiles _files;
    private readonly Action<string> _warn;
    private CertificateContent _last;

    /// <summary>Reads the files once, so that errors are reported at once.</summary>
    /// <param name="files">The node's certificate, and the authority for client certificates.</param>
    /// <param name="warn">Called if the files become unusable.</param>
    /// <exception cref="InvalidOperationException">A file cannot be used.</exception>
    public ServerTls(CertificateFiles files, Action<string> warn)
    {
        ArgumentNullException.ThrowIfNull(files);
        _files = files;
        _warn = warn;
        _last = files.Read();
    }

    /// <summary>The site's own certificate for browsers; null if none is configured.</summary>
    public SiteCertificate? Site { get; init; }

    /// <summary>
    /// The options for the next connection. The handshake accepts any client certificate, so that <see cref="Refusal"/>
    /// can validate it and give a reason.
    /// </summary>
    /// <param name="host">The name that the client asks for, or else the address that it has connected to.</param>
    public SslServerAuthenticationOptions Options(string host)
    {
        var content = Current();
        // Programs that trust only the cluster's authority keep working under a name that the site's lacks.
        var site = Site?.Current is { } own && (IsFor(own.TargetCertificate, host) || !IsFor(content.Own, host))
            ? own
            : null;
        return new SslServerAuthenticationOptions
        {
            ServerCertificateContext =
                site ?? SslStreamCertificateContext.Create(content.Own, content.Others, offline: true),
            ClientCertificateRequired = true,
            // The handshake builds a chain too, and by default downloads from the URLs in the client's certificate.
            CertificateChainPolicy = content.Policy(),
            RemoteCertificateValidationCallback = (_, _, _, _) => true,
        };
    }

    public static string NameOf(X509Certificate2 certificate)
    {
        ArgumentNullException.ThrowIfNull(certificate);
        return certificate.GetNameInfo(X509NameType.SimpleName, forIssuer: false);
    }

    /// <summary>The role that a certificate limits its holder to; null if there is no limit.</summary>
    public static string? RoleOf(X509Certificate2 certificate)
    {
        ArgumentNullException.ThrowIfNull(certificate);
        return CertificateNames.RoleOf(certificate);
    }

    /// <summary>Why this certificate is refused for signing in; null if it is accepted.</summary>
    public string? Refusal(X509Certificate2 certificate)
    {
        ArgumentNullException.ThrowIfNull(certificate);
        var content = Current();
        // The system's trust store would accept certificates from any public authority.
        if (content.Trusted is null)
            return "client certificates are accepted only if akkaha.tls.authority is set";
        using var chain = new X509Chain { ChainPolicy = content.Policy() };
        chain.ChainPolicy.ExtraStore.AddRange(content.Others);
        chain.ChainPolicy.ApplicationPolicy.Add(new Oid(ClientUse));
        return chain.Build(certificate)
            ? null
            : $"the certificate '{certificate.Subject}' is refused: {CertificateContent.Text(chain.ChainStatus)}";
    }

    private static bool IsFor(X509Certificate2 certificate, string host) =>
        Uri.CheckHostName(host) != UriHostNameType.Unknown && certificate.MatchesHostname(host);

    // The files may be inconsistent for a moment while they are replaced.
    private CertificateContent Current()
    {
        try
        {
            return _last = _files.Read();
        }
        catch (InvalidOperationException e)
        {
            _warn($"{e.Message} The previously loaded certificates remain in use.");
            return _last;
        }
    }
}
