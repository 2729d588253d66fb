using System.Security.Cryptography.X509Certificates;

namespace AkkaHa.Devices.Linux.Security;

/// <summary>The result of checking a node's certificate.</summary>
/// <param name="Faults">Why it is unreadable, or other nodes would refuse it; one sentence each.</param>
/// <param name="Warnings">What expires soon, or has expired.</param>
/// <param name="IsValidNow">Whether it is within its validity period.</param>
internal sealed record CertificateStatus(IReadOnlyList<string> Faults, IReadOnlyList<string> Warnings, bool IsValidNow)
{
    private const string ServerUse = "1.3.6.1.5.5.7.3.1";
    private const string ClientUse = "1.3.6.1.5.5.7.3.2";

    /// <summary>Reads the files, and validates them as the other nodes will.</summary>
    /// <param name="files">The certificate of a node.</param>
    /// <param name="own">The node's name and addresses, the name first.</param>
    /// <param name="others">Those of the other nodes.</param>
    /// <param name="now">The time now.</param>
    public static CertificateStatus Check(
        CertificateFiles files, IReadOnlyList<string> own, IEnumerable<string> others, DateTimeOffset now)
    {
        CertificateContent content;
        try
        {
            content = files.Read();
        }
        catch (InvalidOperationException e)
        {
            return new CertificateStatus(
                [files.PasswordFile is null && File.Exists(files.Certificate)
                    ? $"{e.Message} If it is password-protected, set akkaha.tls.password-file."
                    : e.Message],
                [],
                IsValidNow: false);
        }

        var certificate = content.Own;
        var faults = new List<string>();
        if (ReasonToRefuse(content) is { } reason)
            faults.Add($"The certificate in {files.Certificate} would be refused by the other nodes: {reason}");
        var isNamed = own.Any(name => CertificateNames.Names(certificate, name));
        if (!isNamed && others.FirstOrDefault(name => CertificateNames.Names(certificate, name)) is { } other)
            faults.Add($"The certificate in {files.Certificate} was issued to {other}, not to {own[0]}.");
        var whose = $"The certificate of {own[0]} ({files.Certificate})";
        List<string?> warnings = [CertificateExpiry.Warning(
            whose, certificate, now, "Run 'akkaha certificate renew', or replace the file; no restart is needed.")];
        if (!isNamed && warnings[0] is not null)
            warnings.Add(
                $"{whose} names neither {string.Join(" nor ", own)}: the other nodes will refuse it once it expires.");
        // Only the latest expiry counts: a node trusts both the old and the new authority while certificates are
        // replaced.
        if (content.Trusted?.MaxBy(authority => authority.NotAfter) is { } longest && longest.NotAfter != certificate.NotAfter)
            warnings.Add(CertificateExpiry.Warning(
                $"The certificate authority ({files.Authority})",
                longest,
                now,
                "Create a new one, and make all nodes trust both while their certificates are replaced."));
        var isValidNow = now >= certificate.NotBefore && now <= certificate.NotAfter;
        return new CertificateStatus(faults, [.. warnings.OfType<string>()], isValidNow);
    }

    public static bool CanBeRead(CertificateFiles files)
    {
        try
        {
            files.Read();
            return true;
        }
        catch (InvalidOperationException)
        {
            return false;
        }
    }

    public static string? ReasonToRefuse(CertificateContent content)
    {
        foreach (var use in (string[])[ServerUse, ClientUse])
        {
            using var chain = new X509Chain { ChainPolicy = content.Policy() };
            chain.ChainPolicy.ExtraStore.AddRange(content.Others);
            chain.ChainPolicy.ApplicationPolicy.Add(new System.Security.Cryptography.Oid(use));
            chain.Build(content.Own);
            var faults = chain.ChainStatus.Where(status => status.Status != X509ChainStatusFlags.NotTimeValid).ToList();
            if (faults.Count > 0)
                return $"{CertificateContent.Text(faults)}.";
        }

        return null;
    }
}
