using System.Globalization;
using AkkaHa.Core.Model;

namespace AkkaHa.Devices.Host;

/// <summary>What this host says of itself.</summary>
internal static class HostFacts
{
    /// <summary>The kernel's own file.</summary>
    public const string KernelBootIdFile = "/proc/sys/kernel/random/boot_id";

    /// <summary>Where the kernel tells what the firmware calls this machine; for root alone.</summary>
    public const string KernelSystemUuidFile = "/sys/class/dmi/id/product_uuid";

    /// <summary>
    /// Whether this host may be a virtual machine itself. One can be paused with all of its clocks and its watchdog, and go on later as if nothing had
    /// been. Only processors that have flags, as those of x86 have, and not the one of a hypervisor, say that it is none: who cannot tell must not be
    /// proven dead by time.
    /// </summary>
    /// <param name="processors">Usually <c>/proc/cpuinfo</c>.</param>
    public static bool MayBeVirtual(string processors = "/proc/cpuinfo")
    {
        try
        {
            var flags = File.ReadLines(processors).Where(line => line.StartsWith("flags", StringComparison.Ordinal)).ToList();
            return flags.Count == 0 || flags.Any(line => line.Split(' ').Contains("hypervisor"));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return true;
        }
    }

    /// <summary>Whether guests can run on this host's own processor.</summary>
    public static bool HasKvm => File.Exists("/dev/kvm");

    /// <summary>The memory of this host in MiB; null where it does not say.</summary>
    /// <param name="memory">Usually <c>/proc/meminfo</c>.</param>
    public static int? MemoryMib(string memory = "/proc/meminfo")
    {
        try
        {
            var total = File.ReadLines(memory).FirstOrDefault(line => line.StartsWith("MemTotal:", StringComparison.Ordinal));
            return total?.Split(' ', StringSplitOptions.RemoveEmptyEntries) is [_, var kib, "kB"] && long.TryParse(kib, CultureInfo.InvariantCulture, out var count) ? (int)(count / 1024) : null;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    /// <summary>What the firmware calls this machine; null where it cannot be read, or is no machine's own.</summary>
    /// <param name="path">The kernel's file, or a lab machine's.</param>
    public static SystemUuid? ReadSystemUuid(string path)
    {
        try
        {
            return SystemUuid.Parse(File.ReadAllText(path));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    /// <summary>The id of this kernel boot.</summary>
    /// <param name="path">The kernel's file, or a lab machine's.</param>
    /// <exception cref="InvalidOperationException">The file cannot be read or holds no id.</exception>
    public static BootId ReadBootId(string path)
    {
        try
        {
            return new BootId(File.ReadAllText(path));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or FormatException)
        {
            throw new InvalidOperationException($"The boot id cannot be read from {path}: {e.Message}", e);
        }
    }

    /// <summary>The identity of this machine's installation.</summary>
    /// <param name="path">Usually <c>/etc/machine-id</c>.</param>
    /// <exception cref="InvalidOperationException">The file cannot be read or is empty.</exception>
    public static string ReadMachineId(string path)
    {
        try
        {
            var id = File.ReadAllText(path).Trim();
            return id.Length > 0 ? id : throw new InvalidOperationException($"The machine id file {path} is empty.");
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new InvalidOperationException($"The machine id cannot be read from {path}: {e.Message}", e);
        }
    }
}
