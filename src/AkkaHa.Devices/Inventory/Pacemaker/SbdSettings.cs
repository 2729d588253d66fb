namespace AkkaHa.Devices.Inventory.Pacemaker;

/// <summary>The environment file of the SBD daemon.</summary>
internal sealed class SbdSettings(string text)
{
    private readonly CibValues _values = new(
        from line in text.Split('\n').Reverse()
        let pair = line.Split('=', 2, StringSplitOptions.TrimEntries)
        where pair is [_, _] && pair[1].Trim('"', '\'').Length > 0
        select KeyValuePair.Create(pair[0], pair[1].Trim('"', '\'')));

    public string Watchdog => _values["SBD_WATCHDOG_DEV"] ?? "/dev/watchdog";

    public TimeSpan Timeout => _values.Duration("SBD_WATCHDOG_TIMEOUT") ?? TimeSpan.FromSeconds(5);

    /// <summary>Its first disk; null if it is diskless.</summary>
    public string? Disk => _values["SBD_DEVICE"]?.Split(';')[0].Trim();

    /// <summary>The text of this host's file; null if it has none.</summary>
    public static string? OfThisHost() =>
        ((string[])["/etc/default/sbd", "/etc/sysconfig/sbd"]).Where(File.Exists).Select(File.ReadAllText)
            .FirstOrDefault();
}
