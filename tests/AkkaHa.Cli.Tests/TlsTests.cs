using AkkaHa.TestSupport;

namespace AkkaHa.Cli.Tests;

[Collection(LabCollection.Name)]
[Trait("Tier", "System")]
public sealed class TlsTests : IDisposable
{
    private readonly Scratch _scratch = new();

    public void Dispose() => _scratch.Dispose();

    [Fact]
    public async Task A_cluster_with_TLS_forms_and_answers_only_certificates_from_its_authority()
    {
        var lab = Path.Combine(_scratch.Folder, "lab");
        var up = await Akkaha.Run(_scratch.Folder, "lab", "up", "--folder", lab, "--hypervisor", "embedded", "--power", "controller", "--vms", "1", "--tls");
        Assert.True(up.ExitCode == 0, up.Output + up.Error);
        try
        {
            var address = System.Text.RegularExpressions.Regex.Match(up.Output, @"https://(\S+):").Groups[1].Value + ":4400";

            var node = await Akkaha.Run(_scratch.Folder, "status", "--json", "--config", Path.Combine(lab, "machines", "pve1", "node.conf"));
            var unknown = await Akkaha.Run(_scratch.Folder, "status", "--node", address);
            var stranger = await Akkaha.Run(_scratch.Folder, "status", "--node", address, "--tls", await Operator("mallory", Path.Combine(_scratch.Folder, "other"), makesAuthority: true));
            var now = TimeProvider.System.GetUtcNow();
            var ended = await Akkaha.Run(_scratch.Folder, "status", "--node", address, "--tls", Settings("bob", await new Openssl(lab).Issue("bob", now.AddYears(-1), now.AddDays(-1), "tls"), Path.Combine(lab, "tls")));
            var known = await Akkaha.Run(_scratch.Folder, "status", "--node", address, "--tls", await Operator("alice", Path.Combine(lab, "tls"), makesAuthority: false));

            Assert.True(node.ExitCode == 0, node.Error);
            Assert.Contains("\"quorate\": true", node.Output, StringComparison.Ordinal);
            Assert.Equal(1, unknown.ExitCode);
            Assert.Contains("--tls FILE", unknown.Error, StringComparison.Ordinal);
            Assert.Equal(1, stranger.ExitCode);
            Assert.Contains("TLS authentication with", stranger.Error, StringComparison.Ordinal);
            Assert.Equal(1, ended.ExitCode);
            Assert.Contains("It is refused; issue a new one", ended.Error, StringComparison.Ordinal);
            Assert.True(known.ExitCode == 0, known.Error);
        }
        finally
        {
            Assert.Equal(0, (await Akkaha.Run(_scratch.Folder, "lab", "down", "--folder", lab)).ExitCode);
        }
    }

    private async Task<string> Operator(string name, string folder, bool makesAuthority)
    {
        if (makesAuthority)
            Assert.Equal(0, (await Akkaha.Run(_scratch.Folder, "certificate", "authority", "--folder", folder)).ExitCode);
        var certificate = Path.Combine(_scratch.Folder, $"{name}.p12");
        var issued = await Akkaha.Run(_scratch.Folder, "certificate", "issue", name, "--folder", folder, "--out", certificate);
        Assert.True(issued.ExitCode == 0, issued.Error);
        return Settings(name, certificate, folder);
    }

    private string Settings(string name, string certificate, string folder) =>
        _scratch.File($"{name}.conf", $$"""akkaha.tls { certificate = "{{certificate}}", authority = "{{folder}}/ca.pem" }""");
}
