using System.Security.Cryptography.X509Certificates;
using AkkaHa.Core.State.Credentials;
using AkkaHa.Devices.Drills.Canary;
using AkkaHa.Devices.Linux.Security;
using Xunit.Abstractions;

namespace AkkaHa.Cli.Tests;

[Collection(LabCollection.Name)]
[Trait("Tier", "Long")]
public sealed class RenewalLabTests(ITestOutputHelper output) : IDisposable
{
    private readonly Scratch _scratch = new();

    public void Dispose() => _scratch.Dispose();

    [Fact]
    public async Task Certificates_that_last_minutes_are_renewed_twice_under_running_guests()
    {
        await using var lab = await TlsLab.Up(_scratch.Folder, "--hypervisor", "embedded", "--vms", "3");
        var epoch = (string)(await lab.Lab.Status("pve1"))["epoch"]!;
        var daemons = TlsLab.Nodes.Select(lab.Lab.DaemonPid).ToList();
        var first = TlsLab.Nodes.ToDictionary(node => node, node => Current(lab, node));
        File.Copy(lab.CertificateOf("pve2"), lab.CertificateOf("first"));

        await lab.Run("pve2", "certificate", "renew", "--for", "90s");
        File.Copy(lab.CertificateOf("pve2"), lab.CertificateOf("second"));
        var seen =
            TlsLab.Nodes.ToDictionary(node => node, node => new HashSet<CertificateFacts> { Current(lab, node) });
        await TlsLab.Until("two automatic renewals", async () =>
        {
            foreach (var node in TlsLab.Nodes)
            {
                // A new connection each time, which validates the node's certificate and its dates.
                using var client = lab.WithCertificate(node, lab.CertificateOf("operator"));
                Assert.True(
                    await client.GetStatusAsync() is { Quorate: true, Stale: false }, $"{node} has lost quorum");
                seen[node].Add(Current(lab, node));
            }

            await Task.Delay(1000);
            return seen.Values.All(certificates => certificates.Count >= 3);
        }, seconds: 240);

        // All three nodes have the authority's key, and only one of them acts.
        Assert.All(seen.Values, certificates => Assert.InRange(
            (certificates.Max(c => c.IssuedAt) - certificates.Min(c => c.IssuedAt)).TotalSeconds, 115, 180));
        Assert.Contains(
            "It is refused", await lab.Refusal("pve1", lab.CertificateOf("second")), StringComparison.Ordinal);
        // The nodes' connections are older than the renewals, so this closes all of one node's.
        await lab.Run("pve1", "certificate", "revoke", "pve2", "--serial", first["pve2"].Serial);
        Assert.Contains("was revoked", await lab.Refusal("pve1", lab.CertificateOf("first")), StringComparison.Ordinal);
        var key = Path.Combine(_scratch.Folder, "offline");
        Directory.CreateDirectory(key);
        File.Copy(lab.Authority.CertificateFile, Path.Combine(key, "ca.pem"));
        File.Move(Path.Combine(lab.Lab.Folder, "tls", "ca-key.pem"), Path.Combine(key, "ca-key.pem"));
        await TlsLab.Until("the key to be missed", async () => (await lab.Try("pve1", "certificate", "renew"))
            .Error.Contains("No reachable node has the key", StringComparison.Ordinal));
        // A request is lost if it is sent while pve2 reconnects. The search for guests asks every node.
        await TlsLab.Until("pve2 to reconnect", async () => await lab.Try("pve2", "add") is { ExitCode: 0 } search
            && !(search.Output + search.Error).Contains("did not answer", StringComparison.Ordinal));
        await lab.Run("pve2", "certificate", "renew", "--folder", key, "--for", "60d");
        Assert.All(TlsLab.Nodes, node => Assert.Equal(60, Current(lab, node).Lifetime.TotalDays, tolerance: 0.01));

        var events = await lab.Run("pve1", "events");
        output.WriteLine(string.Join(
            '\n', events.Split('\n').Where(line => line.Contains("certificate-renewed", StringComparison.Ordinal))));
        Assert.DoesNotMatch("quorum-lost|node-lost|node-downed|crm-deposed|renewal failed", events);
        Assert.Equal(epoch, (string)(await lab.Lab.Status("pve2"))["epoch"]!);
        Assert.Equal(daemons, TlsLab.Nodes.Select(lab.Lab.DaemonPid));
        Assert.Equal([1u, 1u, 1u], lab.Lab.Disks().Select(disk => CanaryDisk.Read(disk).State!.Boots));
    }

    private static CertificateFacts Current(TlsLab lab, string node)
    {
        using var certificate = X509CertificateLoader.LoadPkcs12FromFile(lab.CertificateOf(node), null);
        return certificate.Facts();
    }
}
