using AkkaHa.Devices.Linux.Security;

namespace AkkaHa.Node.Settings;

/// <summary>The certificate of a node or operator, and the authority that it trusts (<c>akkaha.tls</c>).</summary>
/// <param name="Certificate">A PKCS#12 file with the certificate and its key.</param>
/// <param name="PasswordFile">A file with the PKCS#12 password; null if there is none.</param>
/// <param name="Authority">A PEM file that peer certificates must chain to; null for the host's trust store.</param>
internal sealed record TlsSettings(string Certificate, string? PasswordFile, string? Authority)
{
    /// <summary>The files that it names.</summary>
    public CertificateFiles Files => new(Certificate, PasswordFile, Authority);
}
