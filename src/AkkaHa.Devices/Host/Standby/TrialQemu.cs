using System.ComponentModel;
using AkkaHa.Devices.Host.Hypervisors;
using AkkaHa.Devices.Inventory;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Host.Standby;

/// <summary>What the trials of all drivers have in common.</summary>
internal static class TrialQemu
{
    public static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);

    /// <summary>A value that changes with each update of a package, and with these files.</summary>
    public static string Installation(Func<string, string> local, params IEnumerable<string> files) =>
        $"{PathCheck.Stamp(files.Concat(["/var/lib/dpkg/status", "/usr/bin"]).Select(local))} "
        + $"{File.Exists(local("/dev/kvm"))}";

    /// <summary>Starts a paused QEMU, and lets it exit once it answers.</summary>
    /// <returns>Why it did not; null if it did.</returns>
    public static async Task<string?> RunAsync(
        IToolRunner tools, string program, IEnumerable<string> options, CancellationToken cancellationToken)
    {
        string[] arguments =
        [
            "-name", $"guest={Platforms.TrialName}", "-m", "16", "-S", "-no-user-config", "-nodefaults",
            "-display", "none", "-qmp", "stdio", .. options,
        ];
        var command = new ToolCommand(program, arguments, Timeout)
        {
            Input = """{"execute":"qmp_capabilities"} {"execute":"quit"}""" + "\n",
        };
        try
        {
            return await tools.RunAsync(command, cancellationToken).ConfigureAwait(false) switch
            {
                { Succeeded: true } => null,
                { TimedOut: true } =>
                    FormattableString.Invariant($"{program} was not ready within {Timeout.TotalSeconds} s"),
                var failed => $"{program} {failed.Exit}: {failed.LastWords}",
            };
        }
        catch (Exception e) when (e is ToolMissingException or Win32Exception or IOException)
        {
            return e.Message;
        }
    }
}
