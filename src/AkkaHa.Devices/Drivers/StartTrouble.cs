using System.Text.RegularExpressions;
using AkkaHa.Core.Model;

namespace AkkaHa.Devices.Hypervisors;

/// <summary>Tells from the words of QEMU or libvirt whether a guest did not start for one of its disks, or for what the host lacks.</summary>
internal static partial class StartTrouble
{
    /// <summary>The verdict on a start that ended with these words.</summary>
    public static StartVerdict Judge(string words) =>
        IsHeld(words) ? StartVerdict.DiskLocked
        : Unopened().IsMatch(words) ? StartVerdict.DiskMissing
        : HostLacks().IsMatch(words) ? StartVerdict.HostLacks
        : StartVerdict.Failed;

    /// <summary>
    /// Whether another process holds a disk. QEMU takes locks on single bytes of an image, and then looks at those of others. A storage that knows no locks at all is another matter.
    /// </summary>
    public static bool IsHeld(string words) => Refused().IsMatch(words);

    /// <summary>What is said of a start that has reached its limit, after its subject and without a full stop.</summary>
    public static string Overdue(ResourceId id, TimeSpan limit) =>
        FormattableString.Invariant($"was not ready within {limit.TotalSeconds:0.#} s and was killed. ")
        + $"If it needs longer, run 'akkaha set {id} --start-timeout DURATION'";

    [GeneratedRegex(@"Failed to (get (shared )?""[^""]+"" lock|lock byte [0-9]+\b)(?!: No locks available)", RegexOptions.CultureInvariant)]
    private static partial Regex Refused();

    // Of files, devices and NBD; of Ceph; what libvirt finds out before QEMU does; and of the embedded hypervisor.
    [GeneratedRegex(@"Could not open '[^']*': (No such (file or directory|device)|Input/output error|Connection |Transport endpoint|Stale file handle)|Failed to connect to |error connecting: |error opening image|Cannot access storage file|Could not find file", RegexOptions.CultureInvariant)]
    private static partial Regex Unopened();

    // The processor's virtualization, memory, a bridge, and room where the guest's files are.
    [GeneratedRegex(
        "Could not access KVM kernel module|failed to initialize kvm|cannot set up guest memory|unable to map backing store"
        + "|bridge helper failed|Cannot get interface MTU on|No space left on device",
        RegexOptions.CultureInvariant)]
    private static partial Regex HostLacks();
}
