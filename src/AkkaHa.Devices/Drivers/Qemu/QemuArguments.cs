namespace AkkaHa.Devices.Drivers.Qemu;

/// <summary>Validates the extra QEMU arguments that operators supply.</summary>
internal static class QemuArguments
{
    // These would start the guest from something other than its disks, or hide it from the next daemon. QEMU accepts
    // each with one dash or two.
    private static readonly string[] _names =
        [
            "-snapshot", "-pidfile", "-daemonize", "-uuid", "-name", "-incoming", "-loadvm", "-loadstate", "-preconfig",
            "-no-shutdown",
        ];

    // These would let two instances write, or lose acknowledged writes. Listed in option and JSON syntax.
    private static readonly string[] _parts =
    [
        "locking=off", "cache=unsafe", "cache=writeback", "cache=writethrough", "cache.direct=off", "no-flush=on",
        "\"locking\":\"off\"", "\"direct\":false", "\"no-flush\":true",
    ];

    /// <summary>Why the arguments are not allowed; null if they are.</summary>
    public static string? Refusal(IEnumerable<string> arguments) =>
        arguments.Select(ForbiddenPart).FirstOrDefault(part => part is not null) is { } forbidden
            ? $"the extra argument '{forbidden}' is not allowed: image locks must stay on, host caches off, "
                + "and the process identifiable."
            : null;

    // The rest of the argument may be a secret, and viewers see the refusal.
    private static string? ForbiddenPart(string argument)
    {
        var name = argument.StartsWith("--", StringComparison.Ordinal) ? argument[1..] : argument;
        var dense = argument.Replace(" ", "", StringComparison.Ordinal);
        return _names.Contains(name)
            ? argument
            : _parts.FirstOrDefault(part => dense.Contains(part, StringComparison.Ordinal));
    }
}
