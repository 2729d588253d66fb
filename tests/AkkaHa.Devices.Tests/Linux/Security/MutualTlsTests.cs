using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using AkkaHa.Devices.Linux.Security;

namespace AkkaHa.Devices.Tests.Linux.Security;

public sealed class MutualTlsTests : IDisposable
{
    private static readonly TimeSpan Year = TimeSpan.FromDays(365);

    private readonly string _folder = Directory.CreateTempSubdirectory("akkaha-tls-").FullName;
    private readonly List<string> _warnings = [];

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public async Task A_certificate_from_the_authority_is_trusted_from_any_address()
    {
        var (dialled, dialling) = await Meet(Holder("pve1"), Holder("pve2"));

        Assert.Equal(("CN=pve2", "CN=pve1"), (dialled, dialling));
    }

    [Theory]
    [InlineData("other", 60)]
    [InlineData("ours", -30)]
    public async Task An_expired_or_foreign_certificate_is_refused_by_both_sides(string authority, int minutes)
    {
        var pve1 = Holder("pve1");
        var stranger = Holder("stranger", authority, TimeSpan.FromMinutes(minutes));

        var refused = await Assert.ThrowsAsync<AuthenticationException>(() => Meet(stranger, pve1));
        Assert.Contains("CN=stranger", refused.Message, StringComparison.Ordinal);
        refused = await Assert.ThrowsAsync<AuthenticationException>(() => Meet(pve1, stranger));
        Assert.Contains("CN=stranger", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_viewer_certificate_is_refused_on_node_ports()
    {
        var pve1 = Holder("pve1");
        new CertificateAuthority(Path.Combine(_folder, "ours"), TimeProvider.System).Issue("alice", [], CertificateOf("alice"), null, Year, "viewer");
        var alice = new MutualTls(new CertificateFiles(CertificateOf("alice"), null, Path.Combine(_folder, "ours", "ca.pem")), [], _warnings.Add);

        var refused = await Assert.ThrowsAsync<AuthenticationException>(() => Meet(pve1, alice));

        Assert.Contains("is limited to the role viewer", refused.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("pve1")]
    [InlineData("pve2.example.org")]
    public async Task An_expired_node_certificate_still_connects_and_is_reported(string node)
    {
        var other = Holder("pve1-other");
        var ended = Holder(node, validity: TimeSpan.FromMinutes(-30));

        Assert.Equal(($"CN={node}", "CN=pve1-other"), await Meet(other, ended));
        Assert.Equal(("CN=pve1-other", $"CN={node}"), await Meet(ended, other));
        Assert.All(_warnings, warning => Assert.Contains($"'CN={node}'", warning, StringComparison.Ordinal));
        Assert.Equal(2, _warnings.Count);
    }

    [Fact]
    public async Task Both_authorities_are_trusted_during_a_replacement()
    {
        Holder("pve1");
        Holder("pve2", "next");
        var both = Path.Combine(_folder, "both.pem");
        await File.WriteAllTextAsync(both, await File.ReadAllTextAsync(Path.Combine(_folder, "ours", "ca.pem")) + await File.ReadAllTextAsync(Path.Combine(_folder, "next", "ca.pem")));

        var (dialled, dialling) = await Meet(new(new(CertificateOf("pve1"), null, both), [], _warnings.Add), new(new(CertificateOf("pve2"), null, both), [], _warnings.Add));

        Assert.Equal(("CN=pve2", "CN=pve1"), (dialled, dialling));
    }

    [Fact]
    public async Task A_node_name_without_the_authority_is_refused()
    {
        var pve1 = Holder("pve1");
        var stranger = Holder("pve2", "other", TimeSpan.FromMinutes(-30));

        await Assert.ThrowsAsync<AuthenticationException>(() => Meet(pve1, stranger));
        Assert.Empty(_warnings);
    }

    [Fact]
    public async Task A_peer_without_a_certificate_is_refused()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        using var client = new TcpClient();
        await client.ConnectAsync((IPEndPoint)listener.LocalEndpoint);
        using var server = await listener.AcceptTcpClientAsync();
        await using var tls = new SslStream(client.GetStream(), false, (_, _, _, _) => true);

        var accepting = Holder("pve1").AcceptAsync(server.GetStream(), default);
        _ = tls.AuthenticateAsClientAsync("pve1");

        Assert.Contains("no certificate", (await Assert.ThrowsAsync<AuthenticationException>(() => accepting)).Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_replaced_certificate_is_used_from_the_next_connection()
    {
        var pve1 = Holder("pve1");
        var pve2 = Holder("pve2");
        Holder("pve1-renewed");

        File.Move(CertificateOf("pve1-renewed"), CertificateOf("pve1"), overwrite: true);
        var (_, renewed) = await Meet(pve1, pve2);
        await File.WriteAllTextAsync(CertificateOf("pve1"), "half of a file");
        var (_, kept) = await Meet(pve1, pve2);

        Assert.Equal(("CN=pve1-renewed", "CN=pve1-renewed"), (renewed, kept));
        Assert.Contains(CertificateOf("pve1"), Assert.Single(_warnings), StringComparison.Ordinal);
    }

    [Fact]
    public void Unusable_files_are_reported_by_name()
    {
        Holder("pve1");
        var authority = Path.Combine(_folder, "ours", "ca.pem");

        Assert.Contains("/no/such.p12", Assert.Throws<InvalidOperationException>(() => new MutualTls(new CertificateFiles("/no/such.p12", null, authority), [], _warnings.Add)).Message, StringComparison.Ordinal);
        Assert.Contains("/no/ca.pem", Assert.Throws<InvalidOperationException>(() => new MutualTls(new CertificateFiles(CertificateOf("pve1"), null, "/no/ca.pem"), [], _warnings.Add)).Message, StringComparison.Ordinal);
    }

    /// <summary>The peer that each side saw: first the server's, then the client's.</summary>
    private static async Task<(string Dialled, string Dialling)> Meet(MutualTls dialled, MutualTls dialling)
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        using var client = new TcpClient();
        await client.ConnectAsync((IPEndPoint)listener.LocalEndpoint);
        using var server = await listener.AcceptTcpClientAsync();
        var accepting = dialled.AcceptAsync(server.GetStream(), default);
        var connecting = dialling.ConnectAsync(client.GetStream(), "127.0.0.1", default);
        // With TLS 1.3, the client completes the handshake before the server has checked its certificate.
        await Task.WhenAny(Task.WhenAll(accepting, connecting), FirstFailure(accepting, connecting)).Unwrap();
        return ((await accepting).RemoteCertificate!.Subject, (await connecting).RemoteCertificate!.Subject);
    }

    private static async Task FirstFailure(params Task[] tasks)
    {
        await foreach (var ended in Task.WhenEach(tasks))
            await ended;
    }

    private MutualTls Holder(string name, string authority = "ours", TimeSpan? validity = null)
    {
        var ca = new CertificateAuthority(Path.Combine(_folder, authority), TimeProvider.System);
        if (!File.Exists(ca.CertificateFile))
            ca.Create(authority, Year);
        ca.Issue(name, [], CertificateOf(name), null, validity ?? Year);
        return new MutualTls(new CertificateFiles(CertificateOf(name), null, Path.Combine(_folder, "ours", "ca.pem")), ["pve1", "pve2"], _warnings.Add);
    }

    private string CertificateOf(string name) => Path.Combine(_folder, $"{name}.p12");
}
