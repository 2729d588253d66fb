using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Inventory.Pacemaker;

/// <summary>Pacemaker on this host.</summary>
internal static class PacemakerHost
{
    public static bool IsRunning =>
        File.Exists(Cib.File) && ProcessStat.ReadAll().Any(process => process is { Name: "pacemakerd", IsDead: false });

    /// <summary>The running Pacemaker's resource that manages a domain; null if there is none.</summary>
    /// <exception cref="IOException">Its configuration cannot be read.</exception>
    public static string? ResourceOf(string domain)
    {
        try
        {
            return IsRunning ? ResourceOf(domain, Cib.Parse(File.ReadAllText(Cib.File))) : null;
        }
        catch (Exception e) when (e is FormatException or UnauthorizedAccessException)
        {
            throw new IOException($"Pacemaker may manage {domain}: {e.Message}", e);
        }
    }

    public static string? ResourceOf(string domain, Cib cib) => cib.Guests.FirstOrDefault(guest =>
        guest.IsManaged && File.Exists(guest.ConfigFile)
        && DomainFile.Parse(File.ReadAllText(guest.ConfigFile))?.Name == domain)?.Id;
}
