using System.Globalization;
using AkkaHa.Core.Model;

namespace AkkaHa.Devices.Linux.Host;

/// <summary>Reads this host's identity and hardware properties.</summary>
internal static class HostFacts
{
    public const string KernelBootIdFile = "/proc/sys/kernel/random/boot_id";

    /// <summary>The firmware's UUID of this host. Only root can read it.</summary>
    public const string KernelSystemUuidFile = "/sys/class/dmi/id/product_uuid";

    /// <summary>
    /// Whether this host may itself be a VM. A VM can be suspended with its clocks and watchdog and resume unaware, so
    /// time must not prove it dead. A host counts as physical only if its CPUs list flags, as on x86, and
    /// <c>hypervisor</c> is not among them.
    /// </summary>
    public static bool MayBeVirtual(string cpuInfoFile = "/proc/cpuinfo")
    {
        try
        {
            var flags = File.ReadLines(cpuInfoFile).Where(line => line.StartsWith("flags", StringComparison.Ordinal)).ToList();
            return flags.Count == 0 || flags.Any(line => line.Split(' ').Contains("hypervisor"));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return true;
        }
    }

    /// <summary>Whether KVM works. Its device file can exist without a module that the CPU supports.</summary>
    public static bool HasKvm
    {
        get
        {
            try
            {
                File.OpenHandle("/dev/kvm", share: FileShare.ReadWrite).Dispose();
                return true;
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                // The daemon may have the permission that this user lacks.
                return e is UnauthorizedAccessException;
            }
        }
    }

    /// <summary>This host's memory in MiB; null if it is unknown.</summary>
    public static int? MemoryMib(string memInfoFile = "/proc/meminfo") => MemInfoMib(memInfoFile, "MemTotal:");

    internal static int? AvailableMemoryMib() => MemInfoMib("/proc/meminfo", "MemAvailable:");

    private static int? MemInfoMib(string memInfoFile, string key)
    {
        try
        {
            var row =
                File.ReadLines(memInfoFile).FirstOrDefault(line => line.StartsWith(key, StringComparison.Ordinal));
            return row?.Split(' ', StringSplitOptions.RemoveEmptyEntries) is [_, var kib, "kB"]
                && long.TryParse(kib, CultureInfo.InvariantCulture, out var count)
                    ? (int)(count / 1024)
                    : null;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    /// <summary>The firmware's UUID of this host; null if it is unreadable or a placeholder.</summary>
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
