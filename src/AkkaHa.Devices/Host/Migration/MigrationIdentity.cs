using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace AkkaHa.Devices.Host.Migration;

/// <summary>
/// Short-lived certificates with which one host's QEMU receives guests. QEMU's user can read them, so they do not come
/// from the cluster's authority: a guest that escaped would have a node's key. The cluster vouches for them instead, by
/// carrying the <see cref="Ticket"/> to the source over its own TLS connections.
/// </summary>
internal sealed record MigrationIdentity(string Certificate, string Key, MigrationTicket Ticket)
{
    private const string ServerUse = "1.3.6.1.5.5.7.3.1";
    private const string ClientUse = "1.3.6.1.5.5.7.3.2";

    // The group ffdhe2048 of RFC 7919. Without it, QEMU computes a group for each migration, which takes seconds.
    private const string DiffieHellmanGroup = """
        -----BEGIN DH PARAMETERS-----
        MIIBCAKCAQEA//////////+t+FRYortKmq/cViAnPTzx2LnFg84tNpWp4TZBFGQz
        +8yTnc4kmz75fS/jY2MMddj2gbICrsRhetPfHtXV/WVhJDP1H18GbtCFY2VVPe0a
        87VXE15/V8k1mE8McODmi3fipona8+/och3xWKE2rec1MKzKT0g6eXq8CrGCsyT7
        YdEIqUuyyOP7uWrat2DX9GgdT0Kj3jlN9K5W7edjcrsZCwenyO4KbXCeAvzhzffi
        7MA0BM0oNC9hkXL+nOmFg/+OTxIy7vKBg8P+OxtMb61zO7X8vC7CIAXFjvGDfRaD
        ssbzSibBsu/6iGtCOGEoXJf//////////wIBAg==
        -----END DH PARAMETERS-----

        """;

    // An identity ends by being replaced. Dates would only let a wrong clock prevent a migration.
    private static readonly DateTimeOffset Start = new(2000, 1, 1, 0, 0, 0, TimeSpan.Zero);
    private static readonly DateTimeOffset End = Start.AddYears(100);

    /// <summary>The destination's files, by the names that QEMU expects.</summary>
    public Dictionary<string, string> Files => new()
    {
        [MigrationTicket.AuthorityFile] = Ticket.Authority,
        ["server-cert.pem"] = Certificate,
        ["server-key.pem"] = Key,
        ["dh-params.pem"] = DiffieHellmanGroup,
    };

    /// <summary>Creates an authority, issues one certificate for each side, and discards the authority's key.</summary>
    public static MigrationIdentity Create()
    {
        var name = $"akkaha-{RandomNumberGenerator.GetHexString(16, lowercase: true)}";
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest($"CN={name} authority", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(true, true, 0, true));
        request.CertificateExtensions.Add(new X509KeyUsageExtension(X509KeyUsageFlags.KeyCertSign, true));
        using var authority = request.CreateSelfSigned(Start, End);
        var server = Issue(authority, name, ServerUse, serial: 1);
        var client = Issue(authority, $"source.{name}", ClientUse, serial: 2);
        return new(
            server.Certificate, server.Key,
            new(name, authority.ExportCertificatePem() + "\n", client.Certificate, client.Key));
    }

    /// <summary>Reads what <see cref="Encode"/> wrote; null for any other text.</summary>
    public static MigrationIdentity? Decode(string text) =>
        text.Split(MigrationTicket.Separator, 3) is [var certificate, var key, var rest]
        && MigrationTicket.Decode(rest) is { } ticket
            ? new(certificate, key, ticket)
            : null;

    public string Encode() => string.Join(MigrationTicket.Separator, Certificate, Key, Ticket.Encode());

    public override string ToString() => Ticket.ServerName;

    private static (string Certificate, string Key) Issue(
        X509Certificate2 authority, string name, string use, byte serial)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest($"CN={name}", key, HashAlgorithmName.SHA256);
        var names = new SubjectAlternativeNameBuilder();
        names.AddDnsName(name);
        request.CertificateExtensions.Add(names.Build());
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(false, false, 0, true));
        request.CertificateExtensions.Add(new X509EnhancedKeyUsageExtension([new Oid(use)], true));
        using var issued = request.Create(authority, Start, End, [serial]);
        return (issued.ExportCertificatePem() + "\n", key.ExportPkcs8PrivateKeyPem() + "\n");
    }
}
