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
        try
        {
            if (!isPausedStart)
                File.Delete(MarkOf(guest));
            else if (!Has(guest))
                File.WriteAllText(MarkOf(guest), $"{guest.Process.Id}");
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The next poll retries.
        }
    }

    private string MarkOf(LibvirtGuest guest) => Path.Combine(runDirectory, guest.Name + ".paused-start");
}
