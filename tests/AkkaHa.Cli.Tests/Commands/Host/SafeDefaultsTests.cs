using System.Diagnostics;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using AkkaHa.Devices.Linux.Security;
using AkkaHa.Node.Settings;

namespace AkkaHa.Cli.Tests.Commands.Host;

/// <summary>The steps of the package's upgrade from 0.6.0.</summary>
public sealed class SafeDefaultsTests : IDisposable
{
    private static readonly TimeSpan Validity = TimeSpan.FromDays(30);

    private readonly Scratch _scratch = new();

    public void Dispose() => _scratch.Dispose();

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task The_trust_store_is_replaced_by_the_authorities_of_all_members(bool isPeerUp)
    {
        string[] roots = [Issue("pve1"), Issue("pve2"), Issue("outsider")];
        using var peer = new TcpListener(IPAddress.Loopback, 0);
        peer.Start();
        var file = Config($$"""
            nodes.pve2.address = "{{peer.LocalEndpoint}}"
            tls { certificate = "{{_scratch.Folder}}/pve1.pfx", authority = system }
            """);
        if (isPeerUp)
            _ = AnswerAsync(peer);
        else
            peer.Stop();

        await UpgradeAsync(file, trusted: _scratch.File("trusted.pem", string.Concat(roots.Select(File.ReadAllText))));

        var pinned = new X509Certificate2Collection();
        if (SettingsReader.ReadFile(file).Tls!.Authority is { } authority)
            pinned.ImportFromPemFile(authority);
        var names = pinned.Select(root => root.GetNameInfo(X509NameType.SimpleName, false));
        Assert.Equal(isPeerUp ? ["pve1", "pve2"] : [], names);
    }

    [Theory]
    [InlineData("", 11)]
    [InlineData("watchdog.device = /dev/watchdog", 3)]
    public async Task A_watchdog_that_is_added_later_gets_the_usual_timeout(string watchdog, int seconds)
    {
        var file = Config($"timing.freeze-tolerance = 2s\n{watchdog}");

        await UpgradeAsync(file);

        Assert.Equal(seconds, SettingsReader.ReadFile(file).Watchdog.Timeout.TotalSeconds);
    }

    [Theory]
    [InlineData("", true)]
    [InlineData("timing.no-such-key = 1s", false)]
    public async Task The_check_fails_if_the_daemon_would_refuse_the_settings(string setting, bool isAccepted) =>
        Assert.Equal(isAccepted, (await Akkaha.Run(_scratch.Folder, "check-settings", Config(setting))).ExitCode == 0);

    private static async Task UpgradeAsync(string file, string trusted = "/dev/null")
    {
        var start = new ProcessStartInfo(Akkaha.Program, ["take-safe-defaults", file])
        {
            RedirectStandardOutput = true,
        };
        start.Environment["SSL_CERT_FILE"] = trusted;
        using var upgrade = Process.Start(start)!;
        await upgrade.WaitForExitAsync();
        Assert.Equal(0, upgrade.ExitCode);
    }

    private async Task AnswerAsync(TcpListener peer)
    {
        var file = Path.Combine(_scratch.Folder, "pve2.pfx");
        using var certificate = X509CertificateLoader.LoadPkcs12FromFile(file, null);
        using var client = await peer.AcceptTcpClientAsync();
        await using var tls = new SslStream(client.GetStream());
        await tls.AuthenticateAsServerAsync(certificate);
    }

    private string Issue(string name)
    {
        var authority = new CertificateAuthority(Path.Combine(_scratch.Folder, name), TimeProvider.System);
        authority.Create(name, Validity);
        authority.Issue(
            name + "-host", ["127.0.0.1"], Path.Combine(_scratch.Folder, $"{name}.pfx"), null, Validity / 2);
        return authority.CertificateFile;
    }

    private string Config(string settings) => _scratch.File("node.conf", $$"""
        akkaha {
          node = pve1, data-directory = "{{_scratch.Folder}}", nodes.pve1.address = "127.0.0.1:4400"
          {{settings}}
        }
        """);
}
