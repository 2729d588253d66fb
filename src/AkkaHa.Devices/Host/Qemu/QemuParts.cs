using System.Collections.Concurrent;
using System.ComponentModel;
using System.Runtime.InteropServices;
using AkkaHa.Devices.Host.Hypervisors;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Host.Qemu;

/// <summary>
/// Asks an installed QEMU whether it has machine types, devices and block drivers, many of which are modules in
/// packages of their own. No question creates a machine. An answer is kept until QEMU or its modules change.
/// </summary>
/// <param name="tools">Runs QEMU.</param>
/// <param name="local">Maps a path of the platform to one for this process.</param>
internal sealed class QemuParts(IToolRunner tools, Func<string, string> local)
{
    private const string NoDriver = "akkaha-no-driver";
    private const string Remedy = "install the same QEMU packages on all hosts";

    private static readonly TimeSpan _timeout = TimeSpan.FromSeconds(10);

    private static readonly string[] _moduleDirectories =
    [
        $"/usr/lib/{(RuntimeInformation.OSArchitecture == Architecture.Arm64 ? "aarch64" : "x86_64")}-linux-gnu/qemu",
        "/usr/lib/qemu", "/usr/lib64/qemu", "/usr/lib64/qemu-kvm", "/usr/local/lib/qemu",
    ];

    private readonly ConcurrentDictionary<string, (string Stamp, ToolResult? Result)> _answers = new();

    /// <summary>A value that changes when QEMU or a module is installed or removed.</summary>
    public string Stamp(string program) => PathCheck.Stamp(
        [LibC.RealPath(program) is { } real ? local(real) : local(program), .. _moduleDirectories.Select(local)]);

    public async Task<List<string>> MissingAsync(string program, QemuNeeds needs)
    {
        var stamp = Stamp(program);
        Task<ToolResult?> AskAsync(params string[] arguments) => AnswerAsync(program, arguments, stamp);

        // Without a server, a driver that QEMU has fails too. One that it lacks fails like an invented one.
        async Task<string?> OpenAsync(string driver) =>
            (await AskAsync("-M", "none", "-display", "none", "-drive", $"if=none,driver={driver}")
                .ConfigureAwait(false))?.LastWords;

        List<string> missing = [];
        if (needs.Machine is { } machine
            && await AskAsync("-M", "help").ConfigureAwait(false) is { Succeeded: true } all
            && QemuDefaults.Machine("none", all.Output) is not null
            && QemuDefaults.Machine(machine, all.Output) is null)
            missing.Add($"the machine type {machine}");
        if (needs.Devices.Count > 0
            && await AskAsync("-device", "help").ConfigureAwait(false) is { Succeeded: true } devices
            && devices.Output.Contains('"'))
        {
            missing.AddRange(
                from device in needs.Devices.Distinct()
                where !devices.Output.Contains($"\"{device}\"", StringComparison.Ordinal)
                select $"the device {device}");
        }

        foreach (var driver in needs.Protocols.Distinct())
        {
            if (await OpenAsync(NoDriver).ConfigureAwait(false) is { } unknown
                && unknown.Split(NoDriver) is { Length: > 2 } around
                && await OpenAsync(driver).ConfigureAwait(false) == string.Join(driver, around))
                missing.Add($"the block driver {driver}");
        }

        if (needs.HasSpice && await AskAsync("-version").ConfigureAwait(false) is { Succeeded: true }
            && await AskAsync("-spice", "port=0", "-version").ConfigureAwait(false) is { Succeeded: false })
            missing.Add("SPICE");
        return missing.ConvertAll(part => $"QEMU lacks {part} ({Remedy})");
    }

    /// <summary>Null if QEMU cannot be asked.</summary>
    private async Task<ToolResult?> AnswerAsync(string program, string[] arguments, string stamp)
    {
        var key = string.Join(' ', arguments.Prepend(program));
        if (_answers.TryGetValue(key, out var known) && known.Stamp == stamp)
            return known.Result;
        try
        {
            var command = local("/") is not "/" and var root
                ? new ToolCommand("chroot", [root, program, .. arguments], _timeout)
                : new ToolCommand(program, arguments, _timeout);
            var result = IsScript(local(program)) ? null : await tools.RunAsync(command).ConfigureAwait(false);
            return (_answers[key] = (stamp, result is { TimedOut: false, Exit.Code: 0 or 1 } ? result : null)).Result;
        }
        catch (Exception e)
            when (e is ToolMissingException or Win32Exception or IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    // A wrapper may prepare the host for a guest, or rewrite the arguments.
    private static bool IsScript(string program)
    {
        using var file = File.OpenRead(program);
        return file.ReadByte() == '#';
    }
}
