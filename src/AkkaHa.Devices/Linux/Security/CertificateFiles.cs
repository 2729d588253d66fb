using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace AkkaHa.Devices.Linux.Security;

/// <summary>The files with which one side of a connection authenticates itself and verifies its peer.</summary>
/// <param name="Certificate">PKCS#12 with the key and any intermediate certificates.</param>
/// <param name="PasswordFile">A file with its password; null if it has none.</param>
/// <param name="Authority">The roots (PEM) that the peer's certificate must chain to; null for the system's.</param>
internal sealed record CertificateFiles(string Certificate, string? PasswordFile, string? Authority)
{
    /// <summary>Checks that the files can be used.</summary>
    /// <exception cref="InvalidOperationException">A file cannot be used.</exception>
    public void Verify() => Read().Own.Dispose();

    /// <exception cref="InvalidOperationException">A file cannot be used.</exception>
    internal CertificateContent Read()
    {
        var file = Certificate;
        try
        {
            var password = PasswordFile is null ? null : SecretFile.Read(PasswordFile);
            var all = X509CertificateLoader.LoadPkcs12CollectionFromFile(Certificate, password);
            var own = all.FirstOrDefault(c => c.HasPrivateKey)
                ?? throw new InvalidOperationException($"The certificate file {Certificate} holds no private key.");
            all.Remove(own);
            X509Certificate2Collection? trusted = null;
            if (Authority is not null)
            {
                file = Authority;
                trusted = [];
                trusted.ImportFromPemFile(Authority);
                if (trusted.Count == 0)
                    throw new InvalidOperationException($"The file {Authority} holds no certificate (PEM).");
            }

            return new CertificateContent(own, all, trusted);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or CryptographicException)
        {
            throw new InvalidOperationException($"The certificate file {file} cannot be used: {e.Message}", e);
        }
    }
}

/// <summary>The content of <see cref="CertificateFiles"/>.</summary>
/// <param name="Own">This side's certificate with its key.</param>
/// <param name="Others">The intermediate certificates.</param>
/// <param name="Trusted">The trusted roots; null for the system's.</param>
internal sealed record CertificateContent(
    X509Certificate2 Own, X509Certificate2Collection Others, X509Certificate2Collection? Trusted)
{
    public X509ChainPolicy Policy()
    {
        var policy = OfflineChain.Policy();
        if (Trusted is not null)
        {
            policy.TrustMode = X509ChainTrustMode.CustomRootTrust;
            policy.CustomTrustStore.AddRange(Trusted);
        }

        return policy;
    }

    /// <summary>Describes the errors in a certificate chain, for readers who do not know OpenSSL's terms.</summary>
    public static string Text(IEnumerable<X509ChainStatus> faults) => string.Join("; ", faults.Select(fault => fault.Status switch
    {
        X509ChainStatusFlags.PartialChain or X509ChainStatusFlags.UntrustedRoot =>
            "it was not issued by this cluster's certificate authority",
        X509ChainStatusFlags.NotValidForUsage =>
            "its extended key usage must allow both server and client authentication",
        _ => fault.StatusInformation.Trim().TrimEnd('.'),
    }).Distinct());
}
