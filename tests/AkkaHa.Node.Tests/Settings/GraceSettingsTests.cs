using AkkaHa.Node.Settings;

namespace AkkaHa.Node.Tests.Settings;

public sealed class GraceSettingsTests : IDisposable
{
    private readonly string _file = Path.GetTempFileName();

    public void Dispose() => File.Delete(_file);

    [Theory]
    [InlineData("", 35, 60)]
    [InlineData("hypervisor.type = proxmox", 60, 60)]
    [InlineData("timing.stable-after = 2s", 35, 60)]
    [InlineData("timing { acceptable-pause = 3s, silent-grace = 20s }", 20, 60)]
    [InlineData("timing.rejoin-grace = 10s", 35, 10)]
    [InlineData("lease.restart-ttl = 90s", 35, 90)]
    public void Explicit_times_keep_their_meaning(string setting, double silent, double returning)
    {
        File.WriteAllText(_file, $$"""
            akkaha {
              node = pve1
              data-directory = /var/lib/akkaha
              nodes.pve1.address = "10.0.0.1:4400"
              {{setting}}
            }
            """);

        var settings = SettingsReader.ReadFile(_file);

        Assert.Equal((silent, returning), (settings.Timing.SilentGrace.TotalSeconds, settings.ReturnGrace.TotalSeconds));
    }
}
