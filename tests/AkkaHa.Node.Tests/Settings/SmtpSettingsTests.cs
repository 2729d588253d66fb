using AkkaHa.Devices.Events;
using AkkaHa.Node.Settings;

namespace AkkaHa.Node.Tests.Settings;

public sealed class SmtpSettingsTests : IDisposable
{
    private readonly string _file = Path.GetTempFileName();

    public void Dispose() => File.Delete(_file);

    [Fact]
    public void A_server_alone_gets_TLS_on_the_submission_port()
    {
        Assert.Null(Read(""));
        Assert.Equal(new("mail", 587, "a@example.org") { UsesTls = true }, Read("smtp.server = mail"));
    }

    [Fact]
    public void The_account_is_the_default_sender() => Assert.Equal(
        new("fd00::1", 465, "ha@example.org") { Login = ("ha@example.org", "/smtp") },
        Read("""smtp { server = "[fd00::1]:465", user = "ha@example.org", password-file = /smtp }"""));

    [Theory]
    [InlineData("smtp { server = mail, user = ha }", "smtp.password-file is missing")]
    [InlineData("smtp { server = mail, user = ha, password-file = /smtp, tls = off }", "would be sent unencrypted")]
    [InlineData("smtp.server = mail, mail = root", "mail needs full addresses")]
    [InlineData("smtp.server = \"smtp://mail\"", "expected HOST or HOST:PORT")]
    [InlineData("smtp { server = mail, password = secret }", "smtp.password")]
    public void A_mistake_is_refused(string alerts, string reason) =>
        Assert.Contains(reason, Assert.Throws<SettingsException>(() => Read(alerts)).Message, StringComparison.Ordinal);

    private SmtpSettings? Read(string alerts)
    {
        File.WriteAllText(_file, $$"""
            akkaha { node = pve1, data-directory = /var/lib/akkaha, nodes.pve1.address = "127.0.0.1:4400" }
            akkaha.alerts.mail = "a@example.org, b@example.org"
            akkaha.alerts { {{alerts}} }
            """);
        return SettingsReader.ReadFile(_file).Alerts!.Smtp;
    }
}
