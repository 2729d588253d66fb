using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using AkkaHa.Core.State.Credentials;

namespace AkkaHa.Devices.Linux.Security;

/// <summary>
/// A cluster's certificate authority, in a directory with the public <c>ca.pem</c> and the secret <c>ca-key.pem</c>.
/// Holders of its certificates are the cluster's nodes and operators. Everyone else is refused (RFC 5280, mutual TLS).
/// </summary>
internal sealed class CertificateAuthority(string directory, TimeProvider time)
{
    private const string ServerUse = "1.3.6.1.5.5.7.3.1";
    private const string ClientUse = "1.3.6.1.5.5.7.3.2";
    private const string AlternativeNames = "2.5.29.17";

    // A new certificate is accepted even if the nodes' clocks differ by this much.
    private static readonly TimeSpan Backdated = TimeSpan.FromHours(1);

    /// <summary>The root certificate (PEM).</summary>
    public string CertificateFile => Path.Combine(directory, "ca.pem");

    public bool Exists => File.Exists(CertificateFile) && File.Exists(KeyFile);

    public string KeyFile => Path.Combine(directory, "ca-key.pem");

    /// <summary>Whether a host that joins gets the key too. Otherwise the key may be here only for the moment.</summary>
    public bool IsShared => File.Exists(SharedMarker);

    public string SharedMarker => Path.Combine(directory, "shared");

    public void MarkShared() =>
        File.WriteAllText(SharedMarker, "While this file exists, hosts that join get a copy of this directory.\n");

    /// <summary>Creates a new authority.</summary>
    /// <param name="name">The common name in its own certificate.</param>
    /// <param name="validity">Its validity, which also limits that of issued certificates.</param>
    /// <exception cref="InvalidOperationException">
    /// The directory already has one, whose certificates would become invalid.
    /// </exception>
    /// <exception cref="IOException">The directory cannot be written.</exception>
    public void Create(string name, TimeSpan validity)
    {
        if (File.Exists(CertificateFile) || File.Exists(KeyFile))
            throw new InvalidOperationException(
                $"{directory} already contains a certificate authority; nothing was changed.");
        var subject = CertificateNames.Subject(name, role: null);
        Directory.CreateDirectory(directory);
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest(subject, key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(true, true, 0, true));
        request.CertificateExtensions.Add(
            new X509KeyUsageExtension(X509KeyUsageFlags.KeyCertSign | X509KeyUsageFlags.CrlSign, true));
        request.CertificateExtensions.Add(new X509SubjectKeyIdentifierExtension(request.PublicKey, false));
        var now = time.GetUtcNow();
        using var certificate = request.CreateSelfSigned(now - Backdated, now + validity);
        SecretFile.Write(KeyFile, System.Text.Encoding.ASCII.GetBytes(key.ExportPkcs8PrivateKeyPem() + "\n"));
        File.WriteAllText(CertificateFile, certificate.ExportCertificatePem() + "\n");
    }

    /// <summary>Issues a certificate with a new key, as PKCS#12 that only its owner can read.</summary>
    /// <param name="name">The name of a node or an operator.</param>
    /// <param name="hosts">The holder's host names and addresses.</param>
    /// <param name="file">Where to write it.</param>
    /// <param name="password">Encrypts the file; null for a file that only its mode protects.</param>
    /// <param name="validity">How long it is valid; never longer than the authority itself.</param>
    /// <param name="role">
    /// The holder's role in the API; null for full access. Cluster ports refuse a certificate with a role.
    /// </param>
    /// <exception cref="InvalidOperationException">
    /// The directory has no authority, its key cannot be used, or the file exists.
    /// </exception>
    public CertificateFacts Issue(
        string name, IReadOnlyCollection<string> hosts, string file, string? password, TimeSpan validity,
        string? role = null)
    {
        RequireExists();
        if (File.Exists(file))
            throw new InvalidOperationException($"{file} already exists; nothing was changed.");
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var subject = CertificateNames.Subject(name, role);
        using var issued = Sign(subject, Names(hosts.Count > 0 ? hosts : [name]), new PublicKey(key), validity);
        using var own = issued.CopyWithPrivateKey(key);
        SecretFile.Write(file, own.Export(X509ContentType.Pkcs12, password));
        return issued.Facts();
    }

    /// <summary>Issues a certificate with the names of an old one, for the key of a PKCS#10 request.</summary>
    /// <exception cref="InvalidOperationException">The authority cannot be used.</exception>
    /// <exception cref="CryptographicException">The request is invalid.</exception>
    public byte[] Renew(X509Certificate2 old, byte[] signingRequest, TimeSpan validity)
    {
        var key = CertificateRequest.LoadSigningRequest(signingRequest, HashAlgorithmName.SHA256).PublicKey;
        using var issued = Sign(old.SubjectName, old.Extensions[AlternativeNames], key, validity);
        return issued.RawData;
    }

    /// <summary>Whether this authority has signed the certificate, at whatever date.</summary>
    /// <exception cref="InvalidOperationException">The authority cannot be used.</exception>
    public bool HasIssued(X509Certificate2 certificate)
    {
        using var authority = Load();
        using var chain = new X509Chain { ChainPolicy = new CertificateContent(certificate, [], [authority]).Policy() };
        chain.Build(certificate);
        return chain.ChainElements is [_, var issuer, ..]
            && issuer.Certificate.RawData.SequenceEqual(authority.RawData)
            && !chain.ChainStatus.Any(fault => fault.Status.HasFlag(X509ChainStatusFlags.NotSignatureValid));
    }

    /// <summary>The clock by which it dates certificates.</summary>
    public DateTimeOffset Now => time.GetUtcNow();

    /// <summary>The end of the authority's validity, which no certificate outlasts.</summary>
    /// <exception cref="InvalidOperationException">The authority cannot be used.</exception>
    public DateTimeOffset Expires()
    {
        RequireExists();
        using var authority = Load();
        return authority.NotAfter.ToUniversalTime();
    }

    private void RequireExists()
    {
        if (!Exists)
            throw new InvalidOperationException(
                $"{directory} contains no certificate authority. 'akkaha certificate list' shows the nodes that have it. "
                + $"For a new cluster, create one with 'akkaha certificate authority --folder {directory}'.");
    }

    private X509Certificate2 Sign(X500DistinguishedName subject, X509Extension? names, PublicKey key, TimeSpan validity)
    {
        using var authority = Load();
        var request = new CertificateRequest(subject, key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(false, false, 0, true));
        request.CertificateExtensions.Add(new X509KeyUsageExtension(X509KeyUsageFlags.DigitalSignature, true));
        request.CertificateExtensions.Add(new X509EnhancedKeyUsageExtension([new Oid(ServerUse), new Oid(ClientUse)], false));
        if (names is not null)
            request.CertificateExtensions.Add(names);
        // Strict clients, such as Python 3.13, reject a chain without key identifiers.
        request.CertificateExtensions.Add(new X509SubjectKeyIdentifierExtension(key, false));
        request.CertificateExtensions.Add(KeyIdentifierOf(authority));
        var now = time.GetUtcNow();
        if (now >= authority.NotAfter)
        {
            throw new InvalidOperationException(
                $"{CertificateFile} has expired. Create a new authority with 'akkaha certificate authority'.");
        }

        var end = now + validity;
        if (end > authority.NotAfter)
            end = authority.NotAfter;
        var start = now - Backdated < authority.NotBefore ? authority.NotBefore : now - Backdated;
        using var ecdsa = authority.GetECDsaPrivateKey();
        using var rsa = authority.GetRSAPrivateKey();
        var signer = ecdsa is not null ? X509SignatureGenerator.CreateForECDsa(ecdsa)
            : X509SignatureGenerator.CreateForRSA(rsa!, RSASignaturePadding.Pkcs1);
        return request.Create(authority.SubjectName, signer, start, end, CertificateSerial.New(now));
    }

    private X509Certificate2 Load()
    {
        try
        {
            return X509Certificate2.CreateFromPemFile(CertificateFile, KeyFile);
        }
        catch (Exception e) when (e is CryptographicException or ArgumentException)
        {
            throw new InvalidOperationException(
                $"The certificate authority in {directory} cannot be used: {e.Message} "
                + "Restore ca.pem and ca-key.pem from a backup.", e);
        }
    }

    private static X509AuthorityKeyIdentifierExtension KeyIdentifierOf(X509Certificate2 authority)
    {
        var hasKeyId = authority.Extensions.OfType<X509SubjectKeyIdentifierExtension>().Any();
        return X509AuthorityKeyIdentifierExtension.CreateFromCertificate(
            authority, includeKeyIdentifier: hasKeyId, includeIssuerAndSerial: !hasKeyId);
    }

    private static void AddDnsName(SubjectAlternativeNameBuilder names, string host)
    {
        try
        {
            names.AddDnsName(host);
        }
        catch (ArgumentException e)
        {
            throw new FormatException($"'{host}' is not a host name or an IP address. Give one with --host.", e);
        }
    }

    private static X509Extension Names(IEnumerable<string> hosts)
    {
        var names = new SubjectAlternativeNameBuilder();
        foreach (var host in hosts)
        {
            if (IPAddress.TryParse(host, out var address))
                names.AddIpAddress(address);
            else
                AddDnsName(names, host);
        }

        return names.Build();
    }
}
