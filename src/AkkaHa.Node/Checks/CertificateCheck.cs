using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using AkkaHa.Devices.Linux.Security;
using AkkaHa.Node.Settings;

namespace AkkaHa.Node.Checks;

/// <summary>Checks the certificates that a node's settings name.</summary>
internal sealed class CertificateCheck(NodeSettings settings, TimeProvider time)
{
    private static readonly string[] _migrationFiles = ["ca-cert.pem", "server-cert.pem", "client-cert.pem"];

    public IReadOnlyList<string> Problems()
    {
        var inspection = Inspect();
        var migration = Migration();
        return inspection is { IsValidNow: false }
            ? [.. inspection.Faults, .. inspection.Warnings, .. migration.Faults]
            : [.. inspection?.Faults ?? [], .. migration.Faults];
    }

    /// <summary>The certificates that expire soon or have expired.</summary>
    public IReadOnlyList<string> Warnings() => [.. Inspect()?.Warnings ?? [], .. Migration().Warnings];

    public IReadOnlyList<string> All() => [.. Problems().Union(Warnings())];

    private CertificateStatus? Inspect() => settings.Tls is { } tls
        ? CertificateStatus.Check(
            tls.Files, settings.Self.Names,
            settings.Nodes.Values.Where(n => n.Name != settings.Node).SelectMany(n => n.Names), time.GetUtcNow())
        : null;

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
