using System.Diagnostics;
using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using AkkaHa.Devices.Events;
using AkkaHa.Devices.Linux.Security;
using MimeKit;

namespace AkkaHa.Devices.Tests.Events;

[Requires("/usr/lib/python3/dist-packages/aiosmtpd")]
public sealed class AlertSmtpTests : IDisposable
{
    private static readonly Mail _mail = new("a@example.org, b@example.org", "pve3 failed", "“web” runs\n.\nagain\n");

    private readonly TempFolder _folder = new();
    private Process? _server;

    private string[] Delivered => Directory.Exists(_folder["mail/new"]) ? Directory.GetFiles(_folder["mail/new"]) : [];

    public void Dispose()
    {
        _server?.Kill();
        _server?.WaitForExit();
        _server?.Dispose();
        _folder.Dispose();
    }

    [Fact]
    public async Task A_mail_arrives_whole_after_STARTTLS_and_a_login()
    {
        Assert.Null(await Send(await Serve(hasTls: true)));

        using var mail = await MimeMessage.LoadAsync(Assert.Single(Delivered));
        Assert.Equal((_mail.To, _mail.Subject, _mail.Body), (mail.Headers["X-RcptTo"], mail.Subject, mail.TextBody));
    }

    [Fact]
    public async Task An_unknown_authority_another_host_name_and_a_wrong_password_are_reported()
    {
        var server = await Serve(hasTls: true);

        Assert.Contains("smtp.authority", await Send(server with { Authority = null }), StringComparison.Ordinal);
        Assert.StartsWith("TLS with", await Send(server with { Host = "localhost" }), StringComparison.Ordinal);
        SecretFile.Replace(_folder["password"], "wr0ng"u8);
        var problem = await Send(server);
        Assert.Contains("535", problem, StringComparison.Ordinal);
        Assert.DoesNotContain("wr0ng", problem, StringComparison.Ordinal);
        Assert.Empty(Delivered);
    }

    [Fact]
    public async Task A_server_without_TLS_gets_mail_only_if_TLS_is_turned_off()
    {
        var server = await Serve(hasTls: false) with { Login = null };

        Assert.Contains("STARTTLS", await Send(server), StringComparison.Ordinal);
        Assert.Empty(Delivered);
        Assert.Null(await Send(server with { UsesTls = false }));
        Assert.Single(Delivered);
    }

    [Fact]
    public async Task A_silent_server_is_given_up_after_the_timeout()
    {
        using var silent = new TcpListener(IPAddress.Loopback, 0);
        silent.Start();
        var server = new SmtpSettings("127.0.0.1", ((IPEndPoint)silent.LocalEndpoint).Port, "ha@example.org");

        var problem = await new AlertSmtp(server, TimeSpan.FromSeconds(0.2), TimeProvider.System).SendAsync(_mail);

        Assert.Equal("127.0.0.1 did not answer within 0.2 s", problem);
    }

    private static Task<string?> Send(SmtpSettings server) =>
        new AlertSmtp(server, Real.Patience, TimeProvider.System).SendAsync(_mail);

    private async Task<SmtpSettings> Serve(bool hasTls)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=mail", key, HashAlgorithmName.SHA256);
        var names = new SubjectAlternativeNameBuilder();
        names.AddIpAddress(IPAddress.Loopback);
        request.CertificateExtensions.Add(names.Build());
        using var certificate = request.CreateSelfSigned(DateTimeOffset.UnixEpoch, DateTimeOffset.UtcNow.AddDays(1));
        _folder.Write("mail.pem", certificate.ExportCertificatePem());
        _folder.Write("mail.key", key.ExportPkcs8PrivateKeyPem());
        SecretFile.Write(_folder["password"], Encoding.UTF8.GetBytes("secret\n"));
        string[] tls = hasTls ? [_folder["mail.pem"], _folder["mail.key"]] : [];
        var script = Path.Combine(AppContext.BaseDirectory, "smtp-server");
        string[] arguments = [script, "127.0.0.1", "0", _folder["mail"], .. tls];
        _server = Process.Start(new ProcessStartInfo("/usr/bin/python3", arguments)
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        })!;
        var port = await _server.StandardOutput.ReadLineAsync()
            ?? throw new InvalidOperationException(await _server.StandardError.ReadToEndAsync());
        return new("127.0.0.1", int.Parse(port, CultureInfo.InvariantCulture), "ha@example.org")
        {
            Authority = _folder["mail.pem"],
            Login = ("ha@example.org", _folder["password"]),
        };
    }
}
