using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace AkkaHa.Devices.Linux.Security;

/// <summary>A server certificate of the site's own, in the PEM files that ACME clients and Proxmox write.</summary>
/// <param name="CertificateFile">The certificate, with any intermediate ones.</param>
/// <param name="KeyFile">Its private key; may be the same file.</param>
internal sealed record PemCertificate(string CertificateFile, string KeyFile)
{
    /// <exception cref="InvalidOperationException">A file cannot be read.</exception>
    public (string Certificates, string Key) ReadText() => (Text(CertificateFile), Text(KeyFile));

    /// <exception cref="InvalidOperationException">The files cannot be used.</exception>
    public SslStreamCertificateContext Load() => Parse(ReadText());

    /// <exception cref="InvalidOperationException">The text cannot be used.</exception>
    public SslStreamCertificateContext Parse((string Certificates, string Key) text)
    {
        var all = new X509Certificate2Collection();
        try
        {
            all.ImportFromPem(text.Certificates);
        }
        catch (CryptographicException e)
        {
            throw new InvalidOperationException($"{CertificateFile} holds a damaged certificate: {e.Message}", e);
        }

        if (all.Count == 0)
        {
            throw new InvalidOperationException(
                $"{CertificateFile} holds no certificate in PEM format ('BEGIN CERTIFICATE'). "
                + "Convert DER or PKCS#12 with openssl.");
        }

        // The holder's own certificate need not be the first of a chain.
        foreach (var certificate in all)
        {
            if (WithKey(certificate, text.Key) is { } own)
                return SslStreamCertificateContext.Create(own, [.. all.Where(c => c != certificate)], offline: true);
        }

        throw new InvalidOperationException(
            !text.Key.Contains("PRIVATE KEY-----", StringComparison.Ordinal)
                ? $"{KeyFile} holds no private key in PEM format. Set akkaha.api.key to the file that does."
            : text.Key.Contains("ENCRYPTED", StringComparison.Ordinal)
                ? $"The key in {KeyFile} is encrypted. Decrypt it: openssl pkey -in {KeyFile} -out NEW"
            : $"The key in {KeyFile} does not belong to the certificate in {CertificateFile}.");
    }

    private static X509Certificate2? WithKey(X509Certificate2 certificate, string key)
    {
        try
        {
            return X509Certificate2.CreateFromPem(certificate.ExportCertificatePem(), key);
        }
        catch (Exception e) when (e is CryptographicException or ArgumentException)
        {
            return null;
        }
    }

    private static string Text(string file)
    {
        try
        {
            return File.ReadAllText(file);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new InvalidOperationException($"{file} cannot be read: {e.Message}", e);
        }
    }
}
