using System.Diagnostics;
using System.Runtime.CompilerServices;
using System.Text.RegularExpressions;
using AkkaHa.Devices.Processes;
using AkkaHa.TestSupport;

namespace AkkaHa.Cli.Tests;

/// <summary>The real programs for which tokens are meant, with the manual's settings.</summary>
[Collection(LabCollection.Name)]
[Trait("Tier", "Long")]
public sealed class TokenUserTests : IDisposable
{
    private readonly Scratch _scratch = new();

    public void Dispose() => _scratch.Dispose();

    [Fact]
    [Requires("prometheus", "ansible-playbook")]
    public async Task Prometheus_and_Ansible_sign_in_with_tokens()
    {
        await using var lab = await TlsLab.Up(_scratch.Folder, "--hypervisor", "embedded", "--vms", "1");

        await Scrape(lab, _scratch.File("viewer", await lab.Run("pve1", "api", "token", "create", "prometheus")));

        var token =
            _scratch.File("admin", await lab.Run("pve1", "api", "token", "create", "ansible", "--role", "admin"));
        var played = await Play(lab, token);
        Assert.True(played.Succeeded, played.Output + played.Error);
        await TlsLab.Until(
            "the event", async () => Regex.IsMatch(await lab.Run("pve1", "events"), @"group fast.*\[token:ansible@"));
        await lab.Run("pve1", "api", "token", "revoke", "ansible");
        var refused = await Play(lab, token);
        Assert.Contains("the token ansible was revoked", refused.Output, StringComparison.Ordinal);
        Assert.DoesNotContain(File.ReadAllText(token).Trim(), played.Output + refused.Output, StringComparison.Ordinal);
    }

    private static string Repository([CallerFilePath] string source = "") =>
        Path.GetFullPath(Path.Combine(source, "../../.."));

    private static string Block(string page, string heading) => Regex.Match(
        File.ReadAllText(Path.Combine(Repository(), "docs", page)), $"# {heading}\n.*?```yaml\n(.*?)```",
            RegexOptions.Singleline).Groups[1].Value;

    private static string WithAddresses(string text, TlsLab lab) =>
        Regex.Replace(text, @"10\.0\.0\.(\d):4480", address => lab.Api($"pve{address.Groups[1]}").Authority);

    private async Task Scrape(TlsLab lab, string token)
    {
        var config = _scratch.File("prometheus.yml",
            "global: { scrape_interval: 2s }\n" + WithAddresses(Block("monitoring.md", "Prometheus"), lab)
            .Replace("/etc/prometheus/akkaha-ca.pem", lab.Authority.CertificateFile, StringComparison.Ordinal)
            .Replace("/etc/prometheus/akkaha-token", token, StringComparison.Ordinal));
        var address = $"127.0.0.1:{Ports.Free()}";
        using var prometheus = Process.Start(
            "prometheus",
            [$"--config.file={config}", $"--storage.tsdb.path={_scratch.Folder}/data",
                $"--web.listen-address={address}", "--log.level=error"]);
        try
        {
            using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
            await TlsLab.Until("the gauges of three nodes", async () =>
            {
                try
                {
                    return (await http.GetStringAsync($"http://{address}/api/v1/query?query=count(akkaha_votes)"))
                        .Contains("\"3\"]", StringComparison.Ordinal);
                }
                catch (HttpRequestException)
                {
                    return false;
                }
            });
        }
        finally
        {
            prometheus.Kill();
            await prometheus.WaitForExitAsync();
        }
    }

    private Task<ToolResult> Play(TlsLab lab, string token)
    {
        var collection = Directory.CreateDirectory($"{_scratch.Folder}/collections/ansible_collections/akkaha").FullName
            + "/cluster";
        if (!Path.Exists(collection))
            Directory.CreateSymbolicLink(collection, Path.Combine(Repository(), "packaging/ansible"));
        var playbook = _scratch.File("play.yml", WithAddresses(Block("ansible.md", "Over the network"), lab)
            .Replace("/etc/ansible/akkaha-ca.pem", lab.Authority.CertificateFile, StringComparison.Ordinal)
            .Replace("/etc/ansible/akkaha-token", token, StringComparison.Ordinal));
        var tools = new ToolRunner(TimeProvider.System);
        return tools.RunAsync(new("ansible-playbook", ["-vvv", playbook], TimeSpan.FromMinutes(2))
        {
            Environment = new Dictionary<string, string?>
            {
                ["ANSIBLE_COLLECTIONS_PATH"] = $"{_scratch.Folder}/collections",
                ["ANSIBLE_HOME"] = $"{_scratch.Folder}/ansible",
                ["PYTHONDONTWRITEBYTECODE"] = "1",
                ["LC_ALL"] = "C.UTF-8",
            },
        });
    }
}
