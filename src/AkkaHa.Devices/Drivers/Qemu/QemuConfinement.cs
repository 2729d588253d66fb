using AkkaHa.Core.Model;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Linux.Host;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Drivers.Qemu;

/// <summary>Limits what a guest gains by breaking into QEMU: an unprivileged user and a seccomp filter.</summary>
internal sealed class QemuConfinement(QemuSettings settings, IToolRunner tools)
{
    // Not elevateprivileges=deny: QEMU installs the filter before it calls setuid.
    private const string Filter = "on,obsolete=deny,spawn=deny,resourcecontrol=deny";

    private volatile Options? _options;

    /// <summary>Why no guest can start; null if they can. Only an explicitly named user must be usable.</summary>
    public string? Refusal =>
        settings.User is { } user and not QemuUser.Auto && QemuUser.Problem(user) is { } problem ? problem + "." : null;

    /// <summary>Reads which options QEMU has, once per installed version: QEMU 10 has dropped <c>-runas</c>.</summary>
    public async Task DetectAsync(CancellationToken cancellationToken)
    {
        if (settings is { User: null, Sandbox: false } || ToolPath.Find(settings.Program) is not { } program)
            return;
        var installed = File.GetLastWriteTimeUtc(LibC.RealPath(program) ?? program);
        if (_options?.Installed == installed)
            return;
        var command = new ToolCommand(program, ["-help"], settings.Timeouts.Spawn);
        var help = await tools.RunAsync(command, cancellationToken).ConfigureAwait(false);
        if (help.Succeeded)
            _options = new Options(installed, HasRunWith: Lists("user=username"), HasSandbox: Lists("\n-sandbox "));

        bool Lists(string text) => help.Output.Contains(text, StringComparison.Ordinal);
    }

    public IEnumerable<string> Arguments(VmDefinition guest)
    {
        var isExempt = QemuUser.Exemption(guest.Disks.Select(disk => disk.Path), guest.ExtraArguments) is not null;
        // Any filter disables setuid programs, and qemu-bridge-helper is one.
        var needsHelper = guest.Nics.Any(nic => nic.Bridge != NicDefinition.UserNetwork) && !TapDevice.IsAvailable;
        if (settings.Sandbox && _options?.HasSandbox != false && !needsHelper)
        {
            yield return "-sandbox";
            yield return isExempt ? "on" : Filter;
        }

        var user = isExempt || settings.User is null ? null : QemuUser.Account(settings.User);
        if (user is not null && Privileges.CanSupervise(user))
        {
            var hasRunWith = _options?.HasRunWith == true;
            yield return hasRunWith ? "-run-with" : "-runas";
            yield return hasRunWith ? $"user={user.Name}" : user.Name;
        }
    }

    private sealed record Options(DateTime Installed, bool HasRunWith, bool HasSandbox);
}
