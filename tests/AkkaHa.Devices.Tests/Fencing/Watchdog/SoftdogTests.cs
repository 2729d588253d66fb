using System.Globalization;
using System.Text.RegularExpressions;

namespace AkkaHa.Devices.Tests.Fencing.Watchdog;

[Trait("Tier", "Long")]
public sealed class SoftdogTests : IDisposable
{
    private const int TimeoutSeconds = 10;

    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [KernelFact]
    public async Task A_real_kernel_lives_while_the_feeder_runs_and_resets_in_time_when_it_is_stopped()
    {
        var (console, qemu) = await SoftdogGuest.RunAsync(_folder, KernelFactAttribute.Folder!, TimeoutSeconds, TimeSpan.FromSeconds(240));

        Assert.True(qemu.Succeeded, $"{qemu.Exit} {qemu.Error}\n{console}");
        var armed = At(console, @"^([\d.]+) guest: armed");
        var stopped = At(console, @"^([\d.]+) guest: stopped");
        var reset = At(console, @"^\[ *([\d.]+)\] softdog: Initiating system reboot");
        Assert.InRange(stopped - armed, TimeoutSeconds + 2, double.MaxValue);
        Assert.InRange(reset - stopped, 0, TimeoutSeconds + 2);
    }

    private static double At(string console, string line) =>
        Regex.Match(console, line, RegexOptions.Multiline) is { Success: true } match
            ? double.Parse(match.Groups[1].Value, CultureInfo.InvariantCulture)
            : throw new Xunit.Sdk.XunitException($"The guest never said '{line}':\n{console}");
}
