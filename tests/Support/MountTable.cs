using AkkaHa.Devices.Linux.Host;

namespace AkkaHa.TestSupport;

internal static class MountTable
{
    /// <summary>The table that the kernel would show for these lines of <c>fstab</c>.</summary>
    public static List<MountEntry> Of(params string[] lines) =>
    [
        .. lines.Select(line => line.Split(' '))
            .Select((f, id) => MountEntry.Parse($"{id} 1 0:{id} / {f[1]} rw - {f[2]} {f[0]} {f[3]}")),
    ];
}
