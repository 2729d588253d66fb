using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Drivers.Libvirt.Operations;

/// <summary>
/// Marks the processes that a tool has started paused, in files that the next daemon finds. Only QEMU can tell one from
/// a suspended guest, and it cannot be asked while libvirt is down.
/// </summary>
internal sealed class PausedStartMarks(string runDirectory)
{
    public bool Has(LibvirtGuest guest) => HintFile.Read(MarkOf(guest)) == $"{guest.Process.Id}";

    public void Set(LibvirtGuest guest, bool isPausedStart)
    {
        // If this fails, the next poll retries.
        if (!isPausedStart)
            BestEffort.Delete(MarkOf(guest));
        else if (!Has(guest))
            BestEffort.Try(() => File.WriteAllText(MarkOf(guest), $"{guest.Process.Id}"));
    }

    private string MarkOf(LibvirtGuest guest) => Path.Combine(runDirectory, guest.Name + ".paused-start");
}
