using System.Globalization;

namespace AkkaHa.Devices.Linux.Host;

/// <summary>The capabilities of this process. Root in a container or a user namespace has only some.</summary>
internal static class Privileges
{
    private const ulong Chown = 1 << 0;
    private const ulong Kill = 1 << 5;
    private const ulong SetGid = 1 << 6;
    private const ulong SetUid = 1 << 7;
    private const ulong NetAdmin = 1 << 12;
    private const ulong SysPtrace = 1 << 19;

    public static bool CanConfigureNetwork => Has(NetAdmin);

    /// <summary>Whether it can start a process under that account, and still inspect and kill it.</summary>
    public static bool CanSupervise(UserAccount user) =>
        Has(Chown | Kill | SetGid | SetUid | SysPtrace)
        && IsMapped("/proc/self/uid_map", user.Id)
        && IsMapped("/proc/self/gid_map", user.Group);

    private static bool Has(ulong capabilities)
    {
        const string Key = "CapEff:";
        var line = File.ReadLines("/proc/self/status").First(l => l.StartsWith(Key, StringComparison.Ordinal));
        var effective = ulong.Parse(line.AsSpan(Key.Length), NumberStyles.HexNumber, CultureInfo.InvariantCulture);
        return (effective & capabilities) == capabilities;
    }

    private static bool IsMapped(string map, uint id) => !File.Exists(map) || File.ReadLines(map).Any(line =>
    {
        var fields = line.Split(' ', StringSplitOptions.RemoveEmptyEntries);
        var offset = id - long.Parse(fields[0], CultureInfo.InvariantCulture);
        return offset >= 0 && offset < long.Parse(fields[2], CultureInfo.InvariantCulture);
    });
}
