using AkkaHa.Core.Model;
using AkkaHa.Devices.Host.Standby;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Drivers.Qemu;

/// <summary>Starts a tiny paused QEMU with the accelerator, the user and the sandbox of a real guest.</summary>
internal sealed class QemuTrial(QemuSettings settings, IToolRunner tools) : IStartTrial
{
    private readonly QemuConfinement _confinement = new(settings, tools);

    public IEnumerable<string> Directories() => [settings.RunDirectory];

    public string Conditions() => TrialQemu.Installation(
        path => path, ToolPath.Find(settings.Program) is { } program ? [LibC.RealPath(program) ?? program] : []);

    public async Task<string?> RunAsync(CancellationToken cancellationToken)
    {
        await _confinement.DetectAsync(cancellationToken).ConfigureAwait(false);
        var confined = _confinement.Arguments(new VmDefinition(ResourceId.Vm(1), Guid.Empty, []));
        string[] options = ["-accel", settings.Accelerator, "-M", settings.Machine, .. confined];
        return await TrialQemu.RunAsync(tools, settings.Program, options, cancellationToken).ConfigureAwait(false);
    }
}
