namespace AkkaHa.Core.Model.Guests;

/// <summary>
/// Hard limits for operations that the platform reports as in progress. They grow with a guest's memory, which a host
/// must clear before a start, copy for a migration and release after a kill.
/// </summary>
internal static class GuestTimeouts
{
    private const int MibPerGib = 1024;

    /// <summary>The longest timeout that a guest can be given.</summary>
    public static readonly TimeSpan Max = TimeSpan.FromHours(24);

    /// <summary>The limit for a start. Host devices double it, because all memory is pinned for them first.</summary>
    public static TimeSpan Start(int memoryMib, bool hasHostDevices = false) =>
        (TimeSpan.FromMinutes(5) + PerGib(4, memoryMib)) * (hasHostDevices ? 2 : 1);

    /// <summary>How long a guest may take to shut down before it is killed.</summary>
    public static TimeSpan Shutdown(int memoryMib) => TimeSpan.FromMinutes(1) + PerGib(2, memoryMib);

    /// <summary>How long a killed guest may take to exit.</summary>
    public static TimeSpan Kill(int memoryMib) => TimeSpan.FromMinutes(2) + PerGib(1, memoryMib);

    /// <summary>The same, but never less than the guest's own stop timeout.</summary>
    public static TimeSpan Kill(ResourceDefinition guest) =>
        guest.StopTimeout is { } own && own > Kill(guest.MemoryMib) ? own : Kill(guest.MemoryMib);

    /// <summary>The limit for a kill that hung storage may block for ever: only the time to release the memory.</summary>
    public static TimeSpan KillOnLostStorage(int memoryMib) => PerGib(1, memoryMib);

    /// <summary>The limit for reaching the switch-over. It allows about two passes at 1 Gbit/s.</summary>
    public static TimeSpan Migration(int memoryMib) => TimeSpan.FromMinutes(10) + PerGib(20, memoryMib);

    private static TimeSpan PerGib(long seconds, int memoryMib) =>
        TimeSpan.FromSeconds(Math.Min(seconds * (memoryMib / MibPerGib), (long)Max.TotalSeconds));
}
