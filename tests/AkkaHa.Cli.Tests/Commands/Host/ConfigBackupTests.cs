using AkkaHa.Devices.Linux.Security;
using AkkaHa.TestSupport;

namespace AkkaHa.Cli.Tests.Commands.Host;

[Trait("Tier", "System")]
public sealed class ConfigBackupTests : IDisposable
{
    private const string Password = "the-password-of-the-bmc";

    private readonly Scratch _scratch = new();

    public void Dispose() => _scratch.Dispose();

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_backup_brings_the_configuration_to_an_empty_host_and_the_secrets_only_on_request(bool withSecrets)
    {
        var before = CreateNode();
        await RunAsync(["backup", "backup.db", .. withSecrets ? ["--secrets"] : Array.Empty<string>()]);
        Directory.Delete(At("etc"), recursive: true);
        Directory.Delete(At("data"), recursive: true);

        string[] restore = ["restore", "backup.db", "--all-newer-are-lost"];
        var first = await TryAsync(restore);

        Assert.Equal(before.Where(file => withSecrets || Path.GetDirectoryName(file.Path) == At("etc")), Files());
        Assert.True(withSecrets ? first.ExitCode == 0 : first.Error.Contains("repeat this command"), first.Error);
        if (!withSecrets)
        {
            Directory.CreateDirectory(At("etc/secrets"));
            var certificate = before.Single(file => file.Path == At("etc/secrets/pve1.p12"));
            SecretFile.Replace(certificate.Path, Convert.FromHexString(certificate.Content));
            await RunAsync(restore);
        }

        Assert.Null(SecretFile.Problem(At("backup.db")));
        Assert.Equal(withSecrets, HasPassword("backup.db"));
        Assert.False(HasPassword("data/journal.db"));
    }

    private List<(string Path, UnixFileMode Mode, string Content)> CreateNode()
    {
        var authority = new CertificateAuthority(At("etc/authority"), TimeProvider.System);
        authority.Create("test", TimeSpan.FromDays(1));
        Directory.CreateDirectory(At("etc/secrets"));
        Directory.CreateDirectory(At("data"));
        authority.Issue("pve1", [], At("etc/secrets/pve1.p12"), null, TimeSpan.FromDays(1));
        File.Copy(authority.CertificateFile, At("etc/ca.pem"));
        File.WriteAllText(At("etc/secrets/bmc"), Password);
        File.WriteAllText(At("etc/cluster.conf"), $"akkaha.nodes.pve1.address = \"127.0.0.1:{Ports.Free()}\"");
        File.WriteAllText(At("etc/node.conf"), $$"""
            include "cluster.conf"
            akkaha { node = pve1, data-directory = "{{At("data")}}", hypervisor.run-directory = "{{At("run")}}" }
            akkaha.tls { certificate = "{{At("etc/secrets/pve1.p12")}}", authority = "{{At("etc/ca.pem")}}" }
            """);
        File.Copy(Path.Combine(AppContext.BaseDirectory, "released", "48c1a5b.db"), At("data/journal.db"));
        return Files();
    }

    private List<(string Path, UnixFileMode Mode, string Content)> Files() =>
    [
        .. Directory.GetFiles(At("etc"), "*", SearchOption.AllDirectories).Order(StringComparer.Ordinal)
            .Select(file => (file, new FileInfo(file).UnixFileMode, Convert.ToHexString(File.ReadAllBytes(file)))),
    ];

    private bool HasPassword(string file) => File.ReadAllText(At(file)).Contains(Password, StringComparison.Ordinal);

    private string At(string name) => Path.Combine(_scratch.Folder, name);

    private async Task RunAsync(string[] arguments)
    {
        var result = await TryAsync(arguments);
        Assert.True(result.ExitCode == 0, result.Error);
    }

    private async Task<(int ExitCode, string Error)> TryAsync(string[] arguments)
    {
        var result = await Akkaha.Run(_scratch.Folder, ["state", .. arguments, "--config", "etc/node.conf"]);
        return (result.ExitCode, result.Error);
    }
}
