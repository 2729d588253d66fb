using System.Globalization;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Linux.Host;

/// <summary>Reads this host's identity and hardware properties.</summary>
internal static class HostFacts
{
    public const string KernelBootIdFile = "/proc/sys/kernel/random/boot_id";

    /// <summary>The firmware's UUID of this host. Only root can read it.</summary>
    public const string KernelSystemUuidFile = "/sys/class/dmi/id/product_uuid";

    // Settings are read again and again, and a running node must not change its mind.
    private static readonly Lazy<string> _accelerator = new(() => DetectAccelerator("/proc/cpuinfo", "/dev/kvm"));

    /// <summary>
    /// Whether this host may itself be a VM. A VM can be suspended with its clocks and watchdog and resume unaware, so
    /// time must not prove it dead. A host counts as physical only if its CPUs list flags, as on x86, and
    /// <c>hypervisor</c> is not among them.
    /// </summary>
    public static bool MayBeVirtual(string cpuInfoFile = "/proc/cpuinfo")
    {
        var flags = CpuFlags(cpuInfoFile);
        return flags.Count == 0 || flags.Exists(ofCpu => ofCpu.Contains("hypervisor"));
    }

    /// <summary>Whether KVM works. Its device file can exist without a module that the CPU supports.</summary>
    /// <remarks>The daemon may have a permission that this user lacks.</remarks>
    public static bool HasKvm =>
        BestEffort.FailureOf(() => File.OpenHandle("/dev/kvm", share: FileShare.ReadWrite).Dispose())
            is null or UnauthorizedAccessException;

    /// <summary>The fastest accelerator that this process can use: <c>kvm</c> or <c>tcg</c>.</summary>
    public static string Accelerator => _accelerator.Value;

    /// <summary>
    /// A KVM without VT-x or AMD-V, such as PVM, opens and starts a guest but cannot boot an ordinary kernel. On other
    /// architectures KVM cannot run x86 guests.
    /// </summary>
    internal static string DetectAccelerator(string cpuInfoFile, string kvmDevice)
    {
        var canUseKvm = CpuFlags(cpuInfoFile) is [var flags, ..] && flags.Any(flag => flag is "vmx" or "svm")
            && BestEffort.Try(
                () => File.OpenHandle(kvmDevice, FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite).Dispose());
        return canUseKvm ? "kvm" : "tcg";
    }

    /// <summary>
    /// The memory for guests, in MiB: all but a tenth and at least 1 GiB, unless that leaves less than 1 GiB.
    /// </summary>
    public static int GuestMemoryMib(string memInfoFile = "/proc/meminfo")
    {
        const int Gib = 1024;
        var total = MemoryMib(memInfoFile) ?? Gib;
        return Math.Max(total - Math.Max(total / 10, Gib), Math.Min(total, Gib));
    }

    /// <summary>This host's memory in MiB; null if it is unknown.</summary>
    public static int? MemoryMib(string memInfoFile = "/proc/meminfo") => MemInfoMib(memInfoFile, "MemTotal:");

    internal static int? AvailableMemoryMib() => MemInfoMib("/proc/meminfo", "MemAvailable:");

    private static List<string[]> CpuFlags(string cpuInfoFile) =>
    [
        .. BestEffort.ReadLines(cpuInfoFile).Where(line => line.StartsWith("flags", StringComparison.Ordinal))
            .Select(line => line.Split(' ')),
    ];

    private static int? MemInfoMib(string memInfoFile, string key)
    {
        var row = BestEffort.ReadLines(memInfoFile)
            .FirstOrDefault(line => line.StartsWith(key, StringComparison.Ordinal));
        return row?.Split(' ', StringSplitOptions.RemoveEmptyEntries) is [_, var kib, "kB"]
            && long.TryParse(kib, CultureInfo.InvariantCulture, out var count)
                ? (int)(count / 1024)
                : null;
    }

    /// <summary>The firmware's UUID of this host; null if it is unreadable or a placeholder.</summary>
    /// <param name="path">The kernel's file, or a lab machine's.</param>
    public static SystemUuid? ReadSystemUuid(string path) =>
        BestEffort.ReadText(path) is { } text ? SystemUuid.Parse(text) : null;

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
