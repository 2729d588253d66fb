using AkkaHa.Devices.Drivers.Libvirt;

namespace AkkaHa.Devices.Tests.Drivers.Libvirt;

[Trait("Tier", "Quick")]
public sealed class LibvirtGuestsServiceTests
{
    [Theory]
    [InlineData(null, 300)]
    [InlineData("#SHUTDOWN_TIMEOUT=900\n", 300)]
    [InlineData("ON_SHUTDOWN=shutdown\r\nSHUTDOWN_TIMEOUT=900\r\n", 900)]
    [InlineData("SHUTDOWN_TIMEOUT=900\n  export SHUTDOWN_TIMEOUT=\"600\" # Windows\n", 600)]
    [InlineData("SHUTDOWN_TIMEOUT=30\n", 300)]
    [InlineData("SHUTDOWN_TIMEOUT=0\n", 86400)]
    public void A_guest_gets_at_least_the_time_that_the_service_gives_it(string? settings, int seconds)
    {
        using var folder = new TempFolder();
        if (settings is not null)
            folder.Write("libvirt-guests", settings);

        Assert.Equal(TimeSpan.FromSeconds(seconds), LibvirtGuestsService.ShutdownTimeout(folder["libvirt-guests"]));
    }
}
