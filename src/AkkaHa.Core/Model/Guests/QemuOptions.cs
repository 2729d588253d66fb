namespace AkkaHa.Core.Model.Guests;

/// <summary>Splits arguments for QEMU into options and their values, as QEMU does.</summary>
internal static class QemuOptions
{
    // The options without a value, from QEMU's help. A plain argument after one of them is a disk.
    private static readonly HashSet<string> _flags =
    [
        "async-teardown", "daemonize", "enable-kvm", "enable-sync-profile", "full-screen", "jitdump", "mem-prealloc",
        "no-acpi", "no-fd-bootchk", "no-hpet", "no-reboot", "no-shutdown", "no-user-config", "nodefaults", "nographic",
        "only-migratable", "perfmap", "portrait", "preconfig", "S", "s", "singlestep", "snapshot", "usb", "win2k-hack",
        "xen-attach", "xen-domid-restrict",
    ];

    /// <summary>The options with a value, without dashes. A bare argument is the disk <c>hda</c>.</summary>
    /// <param name="arguments">The arguments, without the name of the program.</param>
    public static IEnumerable<(string Name, string Value)> Of(IEnumerable<string> arguments)
    {
        string? option = null;
        foreach (var argument in arguments)
        {
            // A later QEMU may have more flags. An unknown one must not swallow the next option.
            if (argument.StartsWith('-'))
            {
                option = argument.TrimStart('-') is var name && _flags.Contains(name) ? null : name;
                continue;
            }

            if (argument.Length > 0)
                yield return (option ?? "hda", argument);
            option = null;
        }
    }

    /// <summary>The parts of an option's value, such as <c>file=a</c>. A comma within a part is doubled.</summary>
    public static IEnumerable<string> Parts(string value) =>
        // No argument of a process can hold a NUL.
        value.Replace(",,", "\0", StringComparison.Ordinal).Split(',').Select(part => part.Replace('\0', ','));

    /// <summary>A name or path as it is written within one of <see cref="Parts"/>.</summary>
    public static string Escape(string text) => text.Replace(",", ",,", StringComparison.Ordinal);
}
