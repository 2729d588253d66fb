using System.Text.Json.Nodes;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Inventory.Qmp;
using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Host.Qemu;

/// <summary>A program that runs a guest and speaks QMP: QEMU, or the embedded guest.</summary>
internal interface IGuestProgram
{
    /// <summary>The hypervisor's type in the configuration.</summary>
    string Kind { get; }

    /// <summary>Why the definition cannot be run; null if it can.</summary>
    string? Refusal(VmDefinition definition);

    /// <summary>
    /// The command that spawns the guest paused, in the foreground. It includes the arguments <c>-uuid U</c> and
    /// <c>-pidfile P</c>, by which a later daemon finds the guest.
    /// </summary>
    ChildOptions Command(VmDefinition definition, GuestFiles files);

    /// <summary>The command for the destination of a live migration.</summary>
    ChildOptions IncomingCommand(VmDefinition definition, GuestFiles files) => throw new NotSupportedException();

    /// <summary>Inspects the installed program before a spawn. Completes at once if it is unchanged.</summary>
    Task DetectAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>The QMP commands to send while the guest is paused, before it first runs.</summary>
    IEnumerable<(string Command, JsonObject Arguments)> FirstCommands(VmDefinition definition) => [];

    /// <summary>A remedy for the program's last output before an early exit; null if that output is enough.</summary>
    string? Advice(string lastOutput) => null;

    /// <summary>Classifies the program's last output before an early exit.</summary>
    StartVerdict Judge(string lastOutput);

    Task<HypervisorCapabilities> CapabilitiesAsync(CancellationToken cancellationToken);
}
