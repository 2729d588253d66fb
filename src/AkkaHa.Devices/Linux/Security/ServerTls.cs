using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace AkkaHa.Devices.Security;

/// <summary>
/// Proves to clients who this node is, and judges the certificates that they may show. Other than between nodes, a client may come without one and sign in
/// otherwise, and none is believed outside of its time. The files are read for every connection, so that they can be replaced while the node runs.
/// </summary>
internal sealed class ServerTls
{
    private const string ClientUse = "1.3.6.1.5.5.7.3.2";

    private readonly CertificateFiles _files;
    private readonly Action<string> _warn;
    private CertificateContent _last;

    /// <summary>Reads the files once, so that wrong ones are told at once.</summary>
    /// <param name="files">The node's certificate, and the authority of those who may sign in by one.</param>
    /// <param name="warn">Told when files can no longer be used.</param>
    /// <exception cref="InvalidOperationException">A file cannot be used.</exception>
    public ServerTls(CertificateFiles files, Action<string> warn)
    {
        ArgumentNullException.ThrowIfNull(files);
        _files = files;
        _warn = warn;
        _last = files.Read();
    }

    /// <summary>How the next connection is authenticated. Whatever certificate a client shows is taken: <see cref="Refusal"/> judges it, and can say why.</summary>
    public SslServerAuthenticationOptions Options()
    {
        var content = Current();
        return new SslServerAuthenticationOptions
        {
            ServerCertificateContext = SslStreamCertificateContext.Create(content.Own, content.Others, offline: true),
            ClientCertificateRequired = true,
            RemoteCertificateValidationCallback = (_, _, _, _) => true,
        };
    }

    /// <summary>Whom a certificate names.</summary>
    public static string NameOf(X509Certificate2 certificate)
    {
        ArgumentNullException.ThrowIfNull(certificate);
        return certificate.GetNameInfo(X509NameType.SimpleName, forIssuer: false);
    }

    /// <summary>The role that a certificate limits its holder to; null where that is none.</summary>
    public static string? RoleOf(X509Certificate2 certificate)
    {
        ArgumentNullException.ThrowIfNull(certificate);
        return CertificateNames.RoleOf(certificate);
    }

    /// <summary>Why nobody signs in by this certificate; null where its holder does.</summary>
    public string? Refusal(X509Certificate2 certificate)
    {
        ArgumentNullException.ThrowIfNull(certificate);
        var content = Current();
        // The machine trusts authorities of the whole world.
        if (content.Trusted is null)
            return "client certificates are accepted only if akkaha.tls.authority is set";
        using var chain = new X509Chain { ChainPolicy = content.Policy() };
        chain.ChainPolicy.ExtraStore.AddRange(content.Others);
        chain.ChainPolicy.ApplicationPolicy.Add(new Oid(ClientUse));
        return chain.Build(certificate) ? null : $"the certificate '{certificate.Subject}' is refused: {CertificateContent.Text(chain.ChainStatus)}";
    }

    // Files that are just being replaced may not fit together for a moment.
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
