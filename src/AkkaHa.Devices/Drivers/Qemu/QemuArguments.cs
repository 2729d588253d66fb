namespace AkkaHa.Devices.Hypervisors.Qemu;

/// <summary>Judges arguments for QEMU that people give beside what AkkaHa gives itself.</summary>
internal static class QemuArguments
{
    // What would start the guest from elsewhere than its disks, or hide it from the next daemon. QEMU takes each with one dash or two.
    private static readonly string[] _names =
        ["-snapshot", "-pidfile", "-daemonize", "-uuid", "-name", "-incoming", "-loadvm", "-loadstate", "-preconfig", "-no-shutdown"];

    // What would let two copies write, or lose acknowledged writes; as options and as JSON.
    private static readonly string[] _parts =
    [
        "locking=off", "cache=unsafe", "cache=writeback", "cache=writethrough", "cache.direct=off", "no-flush=on",
        "\"locking\":\"off\"", "\"direct\":false", "\"no-flush\":true",
    ];

    /// <summary>Why they are not allowed; null where they are.</summary>
    public static string? Refusal(IEnumerable<string> arguments) =>
        arguments.FirstOrDefault(IsForbidden) is { } forbidden
            ? $"the extra argument '{forbidden}' is not allowed: image locks must stay on, host caches off, "
                + "and the process identifiable."
            : null;

    private static bool IsForbidden(string argument)
    {
        var name = argument.StartsWith("--", StringComparison.Ordinal) ? argument[1..] : argument;
        var dense = argument.Replace(" ", "", StringComparison.Ordinal);
        return _names.Contains(name) || _parts.Any(part => dense.Contains(part, StringComparison.Ordinal));
    }
}
