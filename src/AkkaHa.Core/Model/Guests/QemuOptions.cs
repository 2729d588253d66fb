namespace AkkaHa.Core.Model;

/// <summary>Splits arguments for QEMU into options and their values, as QEMU does.</summary>
internal static class QemuOptions
{
    // The options that take no value, by QEMU's own help. What follows one of them without a dash is a disk.
    private static readonly HashSet<string> _flags =
    [
        "async-teardown", "daemonize", "enable-kvm", "enable-sync-profile", "full-screen", "jitdump", "mem-prealloc", "no-acpi", "no-fd-bootchk", "no-hpet", "no-reboot", "no-shutdown",
        "no-user-config", "nodefaults", "nographic", "only-migratable", "perfmap", "portrait", "preconfig", "S", "s", "singlestep", "snapshot", "usb", "win2k-hack", "xen-attach",
        "xen-domid-restrict",
    ];

    /// <summary>The options that have a value, without their dashes. An argument that belongs to no option is the disk <c>hda</c>.</summary>
    /// <param name="arguments">The arguments, without the name of the program.</param>
    public static IEnumerable<(string Name, string Value)> Of(IEnumerable<string> arguments)
    {
        string? option = null;
        foreach (var argument in arguments)
        {
            // A later QEMU may have other flags: one must not hide the option that follows it.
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
}
