using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Tests.Fencing.Watchdog;

/// <summary>A test that boots a real kernel under QEMU; skipped, with the reason, where there is none.</summary>
internal sealed class KernelFactAttribute : FactAttribute
{
    public KernelFactAttribute()
    {
        if (Folder is null)
            Skip = "No kernel is unpacked for tests; tests/environment/kernel does it (Debian, with the network that apt-get has).";
        else if (ToolPath.Find("qemu-system-x86_64") is null)
            Skip = "qemu-system-x86_64 is not installed.";
    }

    /// <summary>
    /// Where <c>tests/environment/kernel</c> has unpacked the package: <c>boot/</c> and <c>lib/modules/</c>.
    /// </summary>
    public static string? Folder { get; } =
        (Environment.GetEnvironmentVariable("AKKAHA_TEST_KERNEL") ?? "/var/cache/akkaha-tests/kernel") is var folder && Directory.Exists(Path.Combine(folder, "boot")) ? folder : null;
}
