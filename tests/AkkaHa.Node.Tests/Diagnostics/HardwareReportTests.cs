using AkkaHa.Devices.Fencing.Watchdog;
using AkkaHa.Devices.Processes;
using AkkaHa.Node.Diagnostics;
using AkkaHa.Node.Settings;

namespace AkkaHa.Node.Tests.Diagnostics;

public sealed class HardwareReportTests : IDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("akkaha-hardware-").FullName;

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Fact]
    public async Task A_report_has_the_measured_reset_and_the_log_of_the_feeder_without_secrets()
    {
        var settings = Settings();
        Assert.Contains("watchdog reset: not measured", await Report(settings), StringComparison.Ordinal);
        // A count that is later than assumed is believed even without its checksum.
        await File.WriteAllTextAsync($"{_directory}/{ResetFile.Name}", "30.000 0.000 counting 0.000\n");
        await File.WriteAllTextAsync(DeviceFactory.FeederOf(settings).Log, "virsh failed: password=hunter2222\n");

        var report = await Report(settings);

        Assert.Contains($"watchdog: {EmulatedWatchdog.Name}, timeout 11 s, proving", report, StringComparison.Ordinal);
        Assert.Contains("watchdog reset: measured, at most 3", report, StringComparison.Ordinal);
        Assert.Contains("processes that use KVM: ", report, StringComparison.Ordinal);
        Assert.Contains("feeder: virsh failed: password=<hidden>", report, StringComparison.Ordinal);
        Assert.False(File.Exists($"{_directory}/watchdog"));
    }

    private static async Task<string> Report(NodeSettings settings)
    {
        var report = new HostReport(settings, new ToolRunner(TimeProvider.System));
        await report.AddVersionsAndSettingsAsync();
        return report.Finish();
    }

    private NodeSettings Settings() => SettingsReader.Read(
        $$"""
        akkaha {
          node = pve1, data-directory = "{{_directory}}", nodes.pve1.address = "127.0.0.1:4400"
          hypervisor { type = exec, run-directory = "{{_directory}}", exec.command = ["/bin/false"] }
          watchdog { device = "emulated:{{_directory}}/watchdog", proves-on-virtual-host = on }
        }
        """,
        "node.conf");
}
