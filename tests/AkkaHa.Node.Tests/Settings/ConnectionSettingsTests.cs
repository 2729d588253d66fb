using AkkaHa.Node.Settings;

namespace AkkaHa.Node.Tests.Settings;

public sealed class ConnectionSettingsTests : IDisposable
{
    private const string Embedded = """
        akkaha {
          node = b
          nodes { a.address = "10.0.0.1:4400", b.address = "10.0.0.2:4400" }
          api.socket = /run/billing/api.sock
          hypervisor { type = ticker, drivers.ticker.interval = 1s }
          fencing { devices.pdu { type = http-pdu, url = "http://pdu" }, nodes { a = [[pdu]], b = [[pdu]] } }
        }

        """;

    private readonly string _file = Path.GetTempFileName();

    public void Dispose() => File.Delete(_file);

    [Fact]
    public void A_file_with_custom_drivers_and_fence_devices_is_read()
    {
        File.WriteAllText(_file, Embedded);

        var settings = ConnectionSettings.ReadFile(_file);

        Assert.Equal(("10.0.0.2", "/run/billing/api.sock"), (settings.Nodes[settings.Node].Host, settings.Socket));
    }

    [Theory]
    [InlineData("akkaha.node = c", "akkaha.node is c")]
    [InlineData("akkaha.api.sockt = /run/other.sock", "sockt")]
    [InlineData("akkaha.tls.certficate = /etc/b.p12", "certficate")]
    public void A_mistake_that_would_misdirect_the_connection_is_refused(string mistake, string named)
    {
        File.WriteAllText(_file, Embedded + mistake);

        var refusal = Assert.Throws<SettingsException>(() => ConnectionSettings.ReadFile(_file));

        Assert.Contains(named, refusal.Message, StringComparison.Ordinal);
    }
}
