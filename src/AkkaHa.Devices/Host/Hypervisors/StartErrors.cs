using System.Text.RegularExpressions;
using AkkaHa.Core.Model;

namespace AkkaHa.Devices.Host.Hypervisors;

/// <summary>Classifies a failed start by QEMU's errors, which are never translated: a disk, or a host resource.</summary>
internal static partial class StartErrors
{
    public static StartVerdict Classify(string output) =>
        IsHeld(output) ? StartVerdict.DiskLocked
        : DiskNotOpened().IsMatch(output) ? StartVerdict.DiskMissing
        : HostLacks().IsMatch(output) ? StartVerdict.HostLacks
        : StartVerdict.Failed;

    /// <summary>
    /// Whether another process holds a disk. QEMU locks single bytes of an image, and then tests the locks of other
    /// processes. A storage without lock support does not count.
    /// </summary>
    public static bool IsHeld(string output) => LockRefused().IsMatch(output);

    /// <summary>The message for a start that timed out, without its subject and final full stop.</summary>
    public static string Overdue(ResourceId id, TimeSpan limit) =>
        FormattableString.Invariant($"was not ready within {limit.TotalSeconds:0.#} s and was killed. ")
        + $"If it needs longer, run 'akkaha set {id} --start-timeout DURATION'";

    [GeneratedRegex(@"Failed to (get (shared )?""[^""]+"" lock|lock byte [0-9]+\b)(?!: No locks available)", RegexOptions.CultureInvariant)]
    private static partial Regex LockRefused();

    // Errors of files, devices and NBD; of Ceph; of the embedded hypervisor.
    [GeneratedRegex(
        "Could not open '[^']*': (No such (file or directory|device)|Input/output error|Connection "
        + "|Transport endpoint|Stale file handle)"
        + "|Failed to connect to |error connecting: |error opening image|Could not find file",
        RegexOptions.CultureInvariant)]
    private static partial Regex DiskNotOpened();

    // CPU virtualization, memory, a bridge, and free space for the guest's files.
    [GeneratedRegex(
        "Could not access KVM kernel module|failed to initialize kvm|cannot set up guest memory|unable to map backing store"
        + "|bridge helper failed|No space left on device",
        RegexOptions.CultureInvariant)]
    private static partial Regex HostLacks();
}
