using System.Security.Cryptography.X509Certificates;
using System.Text;
using AkkaHa.Devices.Linux.Security;
using AkkaHa.TestSupport;

namespace AkkaHa.Cli.Tests.Commands.Host;

public sealed class CertificateErrorTests : IDisposable
{
    private readonly Scratch _scratch = new();
    private readonly CertificateAuthority _authority;

    public CertificateErrorTests()
    {
        _authority = new CertificateAuthority(_scratch.Folder, TimeProvider.System);
        _authority.Create("Example, Inc.", TimeSpan.FromDays(2));
    }

    private string Issued => Path.Combine(_scratch.Folder, "out.p12");

    public void Dispose() => _scratch.Dispose();

    [Theory]
    [InlineData("name is empty", "")]
    [InlineData("'' is not a host name", "pve1", "--host", "")]
    [InlineData("'a..b' is not a host name", "pve1", "--host", "a..b")]
    public async Task A_bad_name_is_refused_and_nothing_is_written(string error, params string[] arguments)
    {
        AssertError(2, error, await Issue(arguments));
        Assert.False(File.Exists(Issued));
    }

    [Fact]
    public async Task A_damaged_authority_is_named()
    {
        _scratch.File("ca-key.pem", "not a key");

        AssertError(1, $"The certificate authority in {_scratch.Folder} cannot be used", await Issue("pve1"));
    }

    [Theory]
    [InlineData("wrong", "ca.pem", "out.p12 cannot be used")]
    [InlineData("right", "missing.pem", "missing.pem cannot be used")]
    public async Task An_unusable_client_certificate_is_named(string password, string authority, string error)
    {
        _authority.Issue("admin", [], Issued, "right", TimeSpan.FromDays(1));
        SecretFile.Write(Path.Combine(_scratch.Folder, "password"), Encoding.UTF8.GetBytes(password));
        var tls = _scratch.File("tls.conf", $"""
            akkaha.tls.certificate = "{Issued}"
            akkaha.tls.password-file = "{_scratch.Folder}/password"
            akkaha.tls.authority = "{_scratch.Folder}/{authority}"
            """);

        var result = await Akkaha.Run(_scratch.Folder, "status", "--node", $"127.0.0.1:{Ports.Free()}", "--tls", tls);

        AssertError(1, error, result);
    }

    [Fact]
    public async Task A_name_is_taken_literally_and_the_certificate_identifies_the_key_of_its_authority()
    {
        Assert.Equal(0, (await Issue("ops, O=night", "--host", "ops")).ExitCode);

        using var issued = X509CertificateLoader.LoadPkcs12FromFile(Issued, null);
        using var authority = X509CertificateLoader.LoadCertificateFromFile(_authority.CertificateFile);
        Assert.Equal("ops, O=night", issued.GetNameInfo(X509NameType.SimpleName, forIssuer: false));
        Assert.Equal(
            authority.Extensions.OfType<X509SubjectKeyIdentifierExtension>().Single().SubjectKeyIdentifierBytes.ToArray(),
            issued.Extensions.OfType<X509AuthorityKeyIdentifierExtension>().Single().KeyIdentifier?.ToArray());
    }

    private Task<Akkaha.Result> Issue(params string[] arguments) =>
        Akkaha.Run(_scratch.Folder, ["certificate", "issue", .. arguments, "--folder", _scratch.Folder, "--out", Issued]);

    private static void AssertError(int exitCode, string text, Akkaha.Result result)
    {
        Assert.Contains(text, Assert.Single(result.Error.TrimEnd().Split('\n')), StringComparison.Ordinal);
        Assert.Equal(exitCode, result.ExitCode);
    }
}
