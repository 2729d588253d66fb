using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using AkkaHa.Core.State.Credentials;

namespace AkkaHa.Devices.Linux.Security;

/// <summary>
/// A node's certificate file, and the new keys that await their certificates. No key leaves the host.
/// </summary>
internal sealed class OwnCertificate(CertificateFiles files, TimeProvider time)
{
    // Several nodes with the authority's key, or an operator, may renew at the same moment.
    private const int MaxPendingKeys = 8;

    private readonly Lock _lock = new();
    private readonly List<ECDsa> _pending = [];
    private (byte[] File, CertificateFacts Facts)? _read;

    /// <summary>The certificate in the file; null if that cannot be used.</summary>
    public CertificateFacts? Facts()
    {
        try
        {
            lock (_lock)
            {
                var content = File.ReadAllBytes(files.Certificate);
                if (_read?.File.AsSpan().SequenceEqual(content) != true)
                    _read = (content, files.Read().Own.Facts());
                return _read.Value.Facts;
            }
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or InvalidOperationException)
        {
            return null;
        }
    }

    /// <summary>Creates a key. Returns the current certificate and a PKCS#10 request, both as DER.</summary>
    /// <exception cref="InvalidOperationException">The files cannot be used.</exception>
    public (byte[] Current, byte[] Request) Prepare()
    {
        using var current = files.Read().Own;
        var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest(current.SubjectName, key, HashAlgorithmName.SHA256).CreateSigningRequest();
        lock (_lock)
        {
            _pending.Add(key);
            if (_pending.Count > MaxPendingKeys)
            {
                _pending[0].Dispose();
                _pending.RemoveAt(0);
            }
        }

        return (current.RawData, request);
    }

    /// <summary>Replaces the file atomically, if the other nodes will accept the new certificate.</summary>
    /// <exception cref="InvalidOperationException">It is unusable, and nothing was changed.</exception>
    /// <exception cref="IOException">The file cannot be written.</exception>
    public (CertificateFacts Old, CertificateFacts New) Install(ReadOnlySpan<byte> issued, CredentialBook book)
    {
        using var certificate = X509CertificateLoader.LoadCertificate(issued);
        lock (_lock)
        {
            var old = files.Read();
            var publicKey = certificate.PublicKey.ExportSubjectPublicKeyInfo();
            var key = _pending.Find(pending => pending.ExportSubjectPublicKeyInfo().SequenceEqual(publicKey))
                ?? throw new InvalidOperationException("It no longer has the key for the new certificate. Try again.");
            if (Refusal(old, certificate, book) is { } refusal)
                throw new InvalidOperationException($"The new certificate is unusable: {refusal}");
            using var own = certificate.CopyWithPrivateKey(key);
            var password = files.PasswordFile is null ? null : SecretFile.Read(files.PasswordFile);
            X509Certificate2Collection all = [own, .. old.Others];
            SecretFile.Replace(files.Certificate, all.Export(X509ContentType.Pkcs12, password));
            _pending.Remove(key);
            key.Dispose();
            return (old.Own.Facts(), certificate.Facts());
        }
    }

    private string? Refusal(CertificateContent old, X509Certificate2 certificate, CredentialBook book)
    {
        var (now, facts) = (time.GetUtcNow(), certificate.Facts());
        return !certificate.SubjectName.RawData.SequenceEqual(old.Own.SubjectName.RawData) ? "it names someone else."
            : now < certificate.NotBefore || now >= facts.Expires || book.RevocationOf(facts) is not null
                ? "by this node's clock it is not valid now. Check the clocks of this node and the issuer."
            : CertificateStatus.ReasonToRefuse(old with { Own = certificate });
    }
}
