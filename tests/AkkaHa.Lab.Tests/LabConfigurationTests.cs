using AkkaHa.Node.Settings;

namespace AkkaHa.Lab.Tests;

[Trait("Tier", "Quick")]
public sealed class LabConfigurationTests : IDisposable
{
    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory();

    public void Dispose() => _directory.Delete(recursive: true);

    [Fact]
    public void A_lab_has_the_default_timeouts()
    {
        var site = SettingsReader.Read(
            """akkaha { node = pve1, data-directory = /a, nodes.pve1.address = "127.0.0.1:4400" }""", "node.conf");

        var lab = Read(settings: null);

        Assert.Equal(site.StorageProbing, lab.StorageProbing);
        Assert.Equal(site.Timing, lab.Timing);
        Assert.Equal(site.Lease, lab.Lease);
        Assert.Equal(site.Watchdog.Timeout, lab.Watchdog.Timeout);
    }

    [Fact]
    public void A_settings_file_overrides_what_the_lab_sets()
    {
        var file = Path.Combine(_directory.FullName, "own.conf");
        File.WriteAllText(file, "akkaha.host.guest-memory = 3GiB");

        Assert.Equal(3072, Read(file).GuestMemoryMib);
    }

    private NodeSettings Read(string? settings)
    {
        var plan = new LabPlan(_directory.FullName, "127.0.9", 3, 1, HasArbiter: false, UsesQemu: true, UsesIpmi: false)
        {
            HasWatchdogs = true,
            Settings = settings,
        };
        var file = Path.Combine(_directory.FullName, "node.conf");
        File.WriteAllText(file, LabConfiguration.Of(plan, plan.Nodes.First(), ["/bin/true"]));
        return SettingsReader.ReadFile(file);
    }
}
