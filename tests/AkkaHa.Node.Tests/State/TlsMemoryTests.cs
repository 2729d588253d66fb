using AkkaHa.Devices.Linux.Security;
using AkkaHa.Node.Settings;
using AkkaHa.Node.State;

namespace AkkaHa.Node.Tests.State;

public sealed class TlsMemoryTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("akkaha-tls").FullName;
    private readonly List<string> _told = [];

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public void A_node_whose_file_has_lost_its_certificate_keeps_using_it_and_reports_that()
    {
        var certificate = Certificate();
        Assert.Equal(certificate, Start(With(certificate)));
        Assert.Empty(_told);

        Assert.Equal(certificate, Start(""));
        Assert.Contains("akkaha.tls is no longer set", Assert.Single(_told), StringComparison.Ordinal);
        Assert.Equal(_told[0], new TlsMemory(_folder).Problem(Read("")));
    }

    [Fact]
    public void A_node_configured_without_a_certificate_forgets_it()
    {
        Start(With(Certificate()));

        Assert.Null(Start("certificate = none"));
        Assert.Null(Start(""));
        Assert.Empty(_told);
    }

    [Fact]
    public void A_deleted_certificate_is_no_longer_used()
    {
        var certificate = Certificate();
        Start(With(certificate));
        File.Delete(certificate);

        Assert.Null(Start(""));
    }

    private string With(string certificate) => $"certificate = \"{certificate}\", authority = \"{_folder}/ca/ca.pem\"";

    private string? Start(string tls) => new TlsMemory(_folder).Keep(Read(tls), _told.Add).Tls?.Certificate;

    private static NodeSettings Read(string tls) =>
        SettingsReader.Read($"akkaha {{ node = pve1, data-directory = /a, nodes.pve1.address = \"10.0.0.1:4400\", tls {{ {tls} }} }}", "node.conf");

    private string Certificate()
    {
        var authority = new CertificateAuthority(Path.Combine(_folder, "ca"), TimeProvider.System);
        authority.Create("test", TimeSpan.FromDays(1));
        var file = Path.Combine(_folder, "pve1.p12");
        authority.Issue("pve1", [], file, null, TimeSpan.FromDays(1));
        return file;
    }
}
