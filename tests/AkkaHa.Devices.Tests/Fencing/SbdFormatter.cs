using AkkaHa.Devices.Fencing.Sbd;
using AkkaHa.Devices.Linux.Network;
using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Tests.Fencing;

/// <summary>Formats an SBD disk as <c>sbd create</c> does, for tests that run without that tool.</summary>
internal static class SbdFormatter
{
    public static async Task CreateAsync(string path, SbdHeader header)
    {
        var file = new SectorFile(path, Real.Patience, Real.Time);
        var size = await file.SectorSizeAsync();
        var sector = new byte[size];
        byte[] start = [.. "SBD_SBD_"u8, 2, SbdHeader.Slots];
        start.CopyTo(sector, 0);
        TimeSpan[] timeouts = [header.Watchdog, header.Allocate, header.Loop, header.MessageWait];
        new XdrWriter().Int(size).Ints([.. timeouts.Select(timeout => (int)timeout.TotalSeconds)]).ToArray()
            .CopyTo(sector, 12);
        sector[32] = 1;
        header.Uuid.ToByteArray(bigEndian: true).CopyTo(sector, 33);

        await file.WriteAsync(size, new byte[2 * SbdHeader.Slots * size]);
        await file.WriteAsync(0, sector);
    }
}
