using System.Diagnostics;
using System.Security.Cryptography.X509Certificates;
using AkkaHa.Client;
using AkkaHa.Devices.Linux.Security;
using AkkaHa.Node.Settings;
using AkkaHa.Operator;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cli.Tests;

/// <summary>A lab of three nodes with certificates, and the ways in which an operator reaches it.</summary>
internal sealed class TlsLab(RunningLab lab, string scratch) : IAsyncDisposable
{
    public static readonly string[] Nodes = ["pve1", "pve2", "pve3"];

    public RunningLab Lab => lab;

    public CertificateAuthority Authority { get; } = new(Path.Combine(lab.Folder, "tls"), TimeProvider.System);

    public static async Task<TlsLab> Up(string scratch, params string[] options)
    {
        var lab = new TlsLab(await RunningLab.Up(scratch, ["--power", "controller", "--tls", .. options]), scratch);
        await lab.UntilComplete();
        return lab;
    }

    /// <summary>Polls until the condition holds, and returns how long that took.</summary>
    public static async Task<TimeSpan> Until(string what, Func<Task<bool>> holds, int seconds = 120)
    {
        var waited = Stopwatch.StartNew();
        while (!await holds())
        {
            Assert.True(waited.Elapsed.TotalSeconds < seconds, $"waited {seconds} s in vain for {what}");
            await Task.Delay(200);
        }

        return waited.Elapsed;
    }

    /// <summary>The status of a refusal; 200 for none, and 0 if the node does not listen.</summary>
    public static async Task<int> StatusCode(AkkaHaClient client)
    {
        try
        {
            await client.GetStatusAsync();
            return 200;
        }
        catch (Exception e) when (e is AkkaHaException or HttpRequestException)
        {
            return (int?)(e as AkkaHaException)?.Status ?? 0;
        }
    }

    public string CertificateOf(string name) => Path.Combine(lab.Folder, "tls", $"{name}.p12");

    public Uri Api(string node) => new($"https://{SettingsReader.ReadFile(lab.Config(node)).Api.Listen}");

    public AkkaHaClient Local(string node) =>
        AkkaHaClient.Local(Path.Combine(lab.Folder, "machines", node, "api.sock"));

    public AkkaHaClient WithToken(string node, string token) => AkkaHaClient.WithToken(Api(node), Root(), token);

    public AkkaHaClient WithCertificate(string node, string file) =>
        AkkaHaClient.Remote(Api(node), Root(), X509CertificateLoader.LoadPkcs12FromFile(file, null));

    public NodeEndpoint ClusterPort(string node, string certificate) =>
        NodeEndpoint.Of(SettingsReader.ReadFile(lab.Config(node))) with
        {
            Socket = null,
            Tls = new(certificate, null, Authority.CertificateFile),
        };

    /// <summary>Why the cluster port refuses a new connection; empty if it answers.</summary>
    public async Task<string> Refusal(string node, string certificate)
    {
        var endpoint = ClusterPort(node, certificate);
        await using var client = OperatorClient.Start(endpoint);
        return (await Record.ExceptionAsync(() => client.Ask(endpoint, StatusRequest.Instance)))?.Message ?? "";
    }

    public Task<Akkaha.Result> Try(string node, params string[] arguments) =>
        Akkaha.Run(scratch, [.. arguments, "--config", lab.Config(node)]);

    public async Task<string> Run(string node, params string[] arguments)
    {
        var result = await Try(node, arguments);
        Assert.True(result.ExitCode == 0, $"{string.Join(' ', arguments)}: {result.Output}{result.Error}");
        return result.Output;
    }

    public async Task Power(string action, params string[] nodes)
    {
        foreach (var node in nodes)
        {
            using var power = Process.Start(Path.Combine(lab.Folder, "machines", node, "power.sh"), [action]);
            await power.WaitForExitAsync();
        }
    }

    /// <summary>Waits until all nodes are online, serve their API and have reported their certificates.</summary>
    public async Task UntilComplete()
    {
        foreach (var node in Nodes)
        {
            using var remote = WithCertificate(node, CertificateOf("operator"));
            await Until($"the API of {node}", async () => await StatusCode(remote) == 200);
        }

        await lab.Until("pve1", s => s["nodes"]!.AsArray().All(n => (string?)n!["condition"] == "online"), "all nodes");
        using var local = Local("pve1");
        await Until("all certificates", async () => (await local.GetCertificatesAsync()).Nodes.Count == Nodes.Length);
    }

    public ValueTask DisposeAsync() => lab.DisposeAsync();

    private X509Certificate2 Root() => X509CertificateLoader.LoadCertificateFromFile(Authority.CertificateFile);
}
