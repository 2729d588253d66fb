namespace AkkaHa.Devices.Fencing.Watchdog;

/// <summary>What is known of a watchdog driver, from its source and from emulated boards.</summary>
/// <param name="Identity">A part of the name that it reports.</param>
/// <param name="Factor">The longest known time to the reset, as a multiple of the timeout that it reports.</param>
/// <param name="Tick">The resolution of its timer, by which two resets may differ.</param>
/// <param name="Modules">The kernel modules that provide it on a board that has it.</param>
internal sealed record WatchdogDriver(string Identity, double Factor, TimeSpan Tick, params string[] Modules)
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    /// <summary>It has no entry in sysfs and announces no options, although it has a timeout and magic close.</summary>
    public static WatchdogDriver Ipmi { get; } = new("IPMI", 1, Second, "ipmi_si", "ipmi_watchdog");

    public static WatchdogDriver Softdog { get; } = new("Software Watchdog", 1, TimeSpan.Zero, "softdog");

    /// <summary>In the order of preference. A BMC comes last, because its timer stops while it restarts.</summary>
    public static IReadOnlyList<WatchdogDriver> OfBoards { get; } =
    [
        // Intel's chipsets reset at the second expiry, and ACPI's table usually describes one of them.
        new("WDAT", 2, Second, "wdat_wdt"),
        new("iTCO_wdt", 2, Second, "iTCO_wdt"),
        new("SP5100", 2, Second, "sp5100_tco"),
        // Its second has 1024 ticks of 0.983 ms.
        new("i6300ESB", 1.01, TimeSpan.Zero, "i6300esb"),
        new("iLO", 1, Second, "hpwdt"),
        Ipmi,
    ];

    private static WatchdogDriver[] All { get; } =
        [.. OfBoards, Softdog, new(EmulatedWatchdog.Name, 1, TimeSpan.Zero)];

    /// <summary>An unknown driver counts as the worst of the known ones.</summary>
    public static WatchdogDriver Of(string identity) =>
        Array.Find(All, driver => identity.Contains(driver.Identity, StringComparison.OrdinalIgnoreCase))
        ?? new(identity, All.Max(driver => driver.Factor), All.Max(driver => driver.Tick));

    /// <summary>The latest reset after the last keepalive.</summary>
    public TimeSpan WorstReset(TimeSpan timeout) => (timeout * Factor) + Tick;
}
