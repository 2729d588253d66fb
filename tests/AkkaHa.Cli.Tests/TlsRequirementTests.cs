using AkkaHa.Core.Model.Problems;
using AkkaHa.Devices.Linux.Security;
using AkkaHa.Node.Settings;
using AkkaHa.Node.State;

namespace AkkaHa.Cli.Tests;

public sealed class TlsRequirementTests : IDisposable
{
    private const string Remote = "203.0.113.7";

    private readonly Scratch _scratch = new();

    public TlsRequirementTests()
    {
        var authority = new CertificateAuthority(_scratch.Folder, TimeProvider.System);
        authority.Create("test", TimeSpan.FromDays(1));
        authority.Issue("pve1", [], $"{_scratch.Folder}/pve1.p12", null, TimeSpan.FromDays(1));
    }

    private string Certificate => $"certificate = \"{_scratch.Folder}/pve1.p12\"";

    public void Dispose() => _scratch.Dispose();

    [Fact]
    public async Task A_node_without_TLS_does_not_start_beyond_loopback()
    {
        var result = await Akkaha.Run(_scratch.Folder, "node", "run", "--config", Config(Remote, ""));

        Assert.NotEqual(0, result.ExitCode);
        Assert.Contains("pve1 cannot start: akkaha.tls is not set", result.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("127.0.0.2", "", true)]
    [InlineData("[::1]", "", true)]
    [InlineData("0.0.0.0", "", false)]
    [InlineData("pve1", "", false)]
    [InlineData("pve1", "certificate = none", true)]
    public void Only_loopback_or_a_setting_replaces_TLS(string host, string tls, bool mayListen) =>
        Assert.Equal(mayListen, TlsRequirement.Problem(SettingsReader.ReadFile(Config(host, tls))) is null);

    [Fact]
    public void An_empty_authority_does_not_mean_the_public_roots()
    {
        var refusal = Assert.Throws<SettingsException>(() => SettingsReader.ReadFile(Config(Remote, Certificate)));

        Assert.Contains("akkaha.tls.authority is not set", refusal.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("{0}")]
    [InlineData("# As JSON.\n{{ {0} }}")]
    public async Task The_upgrade_keeps_a_node_without_TLS_running_and_says_so(string style)
    {
        var file = Config(Remote, "certificate = \"\"");
        await File.WriteAllTextAsync(file, string.Format(null, style, await File.ReadAllTextAsync(file)));

        Assert.Contains("added 'akkaha.tls.certificate = none'", await UpgradeAsync(file), StringComparison.Ordinal);

        Assert.Null(TlsRequirement.Problem(SettingsReader.ReadFile(file)));
        Assert.Empty(await UpgradeAsync(file));
    }

    [Fact]
    public async Task The_upgrade_keeps_the_trust_store_of_a_node_without_an_authority()
    {
        var file = Config(Remote, Certificate);

        Assert.Contains("added 'akkaha.tls.authority = system'", await UpgradeAsync(file), StringComparison.Ordinal);

        Assert.Null(SettingsReader.ReadFile(file).Tls!.Authority);
    }

    [Fact]
    public async Task The_upgrade_never_turns_TLS_off()
    {
        var file = Config(Remote, $"{Certificate}, authority = \"{_scratch.Folder}/ca.pem\"");
        new TlsMemory(_scratch.Folder).Keep(SettingsReader.ReadFile(file), Assert.Fail);

        Assert.Empty(await UpgradeAsync(file));
        Assert.Empty(await UpgradeAsync(Config(Remote, "")));
    }

    [Theory]
    [InlineData(Remote, "certificate = none", true)]
    [InlineData("127.0.0.1", "certificate = none", false)]
    [InlineData(Remote, "{0}, authority = system", true)]
    [InlineData(Remote, "{0}, authority = \"{1}/ca.pem\"", false)]
    public void A_node_that_outsiders_can_control_has_a_critical_problem(string host, string tls, bool isOpen)
    {
        var file = Config(host, string.Format(null, tls, Certificate, _scratch.Folder));

        var problems = TlsRequirement.ProblemsOf(SettingsReader.ReadFile(file));

        Assert.Equal(isOpen, problems.Any(problem => problem.Kind.Severity == Severity.Critical));
    }

    private async Task<string> UpgradeAsync(string file)
    {
        var result = await Akkaha.Run(_scratch.Folder, "keep-old-defaults", file);
        Assert.True(result.ExitCode == 0, result.Error);
        return result.Output;
    }

    private string Config(string host, string tls) => _scratch.File("node.conf", $$"""
        akkaha {
          node = pve1, data-directory = "{{_scratch.Folder}}", nodes.pve1.address = "{{host}}:4400"
          api.socket = "", hypervisor.run-directory = "{{_scratch.Folder}}/run"
          hypervisor.qemu.accelerator = tcg, timing.freeze-tolerance = 2s
          tls { {{tls}} }
        }
        """);
}
