using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using AkkaHa.Devices.Linux.Security;
using AkkaHa.Node.Settings;

namespace AkkaHa.Node.Checks;

/// <summary>Checks the certificates that a node's settings name.</summary>
internal sealed class CertificateCheck(NodeSettings settings, TimeProvider time)
{
    private static readonly string[] _migrationFiles = ["ca-cert.pem", "server-cert.pem", "client-cert.pem"];

    // ACME clients renew 30 days before the end, so an earlier warning would be a false alarm.
    private static readonly TimeSpan SiteNotice = TimeSpan.FromDays(7);

    public IReadOnlyList<string> Problems()
    {
        var inspection = Inspect();
        var migration = Migration();
        return inspection is { IsValidNow: false }
            ? [.. inspection.Faults, .. inspection.Warnings, .. migration.Faults, .. Site().Faults]
            : [.. inspection?.Faults ?? [], .. migration.Faults, .. Site().Faults];
    }

    /// <summary>The certificates that expire soon or have expired.</summary>
    public IReadOnlyList<string> Warnings() =>
        [.. Inspect()?.Warnings ?? [], .. Migration().Warnings, .. Site().Warnings];

    public IReadOnlyList<string> All() => [.. Problems().Union(Warnings())];

    private CertificateStatus? Inspect() => settings.Tls is { } tls
        ? CertificateStatus.Check(
            tls.Files, settings.Self.Names,
            settings.Nodes.Values.Where(n => n.Name != settings.Node).SelectMany(n => n.Names), time.GetUtcNow())
        : null;

    private (string[] Faults, string[] Warnings) Site()
    {
        if (settings.Api.Certificate is not { } files)
            return ([], []);
        try
        {
            var (certificate, now) = (files.Load().TargetCertificate, time.GetUtcNow());
            var subject = $"The certificate of the web page on {settings.Node} ({files.CertificateFile})";
            return certificate.NotAfter - now <= SiteNotice
                && CertificateExpiry.Warning(subject, certificate, now, "Replace the file.") is { } warning
                    ? ([], [warning])
                    : ([], []);
        }
        catch (InvalidOperationException e)
        {
            return ([$"akkaha.api.certificate of {settings.Node}: {e.Message}"], []);
        }
    }

    /// <summary>Checks QEMU's certificates, which nothing else reads until a live migration.</summary>
    private (List<string> Faults, List<string> Warnings) Migration()
    {
        var (faults, warnings) = (new List<string>(), new List<string>());
        if (settings.Hypervisor.MigrationTlsFolder is not { } directory || settings.Self.IsArbiter)
            return (faults, warnings);
        foreach (var file in _migrationFiles.Select(name => Path.Combine(directory, name)))
        {
            try
            {
                using var certificate = X509CertificateLoader.LoadCertificateFromFile(file);
                if (CertificateExpiry.Warning(
                    $"The migration certificate {file}",
                    certificate.NotBefore,
                    certificate.NotAfter,
                    time.GetUtcNow(),
                    "Replace it, or live migration will fail.") is { } warning)
                    warnings.Add(warning);
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException or CryptographicException)
            {
                faults.Add(
                    $"akkaha.hypervisor.migration.tls: {file} cannot be used, "
                    + $"so live migration will fail: {e.Message}");
            }
        }

        return (faults, warnings);
    }
}
