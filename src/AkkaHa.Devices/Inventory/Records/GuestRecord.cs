using AkkaHa.Core.Model;
using AkkaHa.Devices.Drivers.Commands;
using AkkaHa.Devices.Hypervisors;

namespace AkkaHa.Devices.Inventory.Records;

/// <summary>What is needed to query and stop a command's guest, even after a daemon restart.</summary>
internal sealed record GuestRecord(VmDefinition Definition, Token Token)
{
    /// <summary>
    /// Whether its start has finished. Until then the command may still run, even if the daemon that called it is gone.
    /// </summary>
    public bool HasStarted { get; init; }

    /// <summary>
    /// The arguments of its start command, since a later daemon may have other settings. Null in records of earlier
    /// versions.
    /// </summary>
    public IReadOnlyList<string>? StartArguments { get; init; }

    /// <summary>The <see cref="GuestCommands.Origin"/> at its start. Null in records of earlier versions.</summary>
    public IReadOnlyList<string>? Command { get; init; }

    public string Name => Definition.GuestName;
}
