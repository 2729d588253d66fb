using System.Text.Json.Nodes;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Hypervisors.Qmp;

/// <summary>A program that is a guest and speaks QMP: QEMU, or the embedded guest.</summary>
internal interface IGuestProgram
{
    /// <summary>The hypervisor's type in the configuration.</summary>
    string Kind { get; }

    /// <summary>Null if the definition can be run, else a sentence that says why not.</summary>
    string? Refusal(VmDefinition definition);

    /// <summary>
    /// The command that spawns the guest paused, in the foreground. It holds the arguments <c>-uuid U</c> and <c>-pidfile P</c>, by which
    /// a later daemon finds it.
    /// </summary>
    ChildOptions Command(VmDefinition definition, GuestFiles files);

    /// <summary>The command for the destination of a live migration.</summary>
    ChildOptions IncomingCommand(VmDefinition definition, GuestFiles files) => throw new NotSupportedException();

    /// <summary>Inspects the installed program before a spawn. Completes at once unless that has changed.</summary>
    Task DetectAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>What the guest is told over QMP while it is paused, before it may run.</summary>
    IEnumerable<(string Command, JsonObject Arguments)> FirstCommands(VmDefinition definition) => [];

    /// <summary>What to do about the program's last words before an early end; null where they say it themselves.</summary>
    string? Advice(string lastWords) => null;

    /// <summary>What the program's last words before an early end mean.</summary>
    StartVerdict Judge(string lastWords);

    /// <summary>What it can do.</summary>
    Task<HypervisorCapabilities> CapabilitiesAsync(CancellationToken cancellationToken);
}
