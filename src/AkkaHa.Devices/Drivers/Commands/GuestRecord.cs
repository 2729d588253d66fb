using AkkaHa.Core.Model;

namespace AkkaHa.Devices.Hypervisors.Commands;

/// <summary>What is kept of a guest that a command runs: enough to ask for it and to stop it, also after the daemon was restarted.</summary>
/// <param name="Definition">What was started.</param>
/// <param name="Token">The token of the start.</param>
internal sealed record GuestRecord(VmDefinition Definition, Token Token)
{
    /// <summary>Whether its start has come to its end: before that the command may still be at work, though the daemon that called it is gone.</summary>
    public bool HasStarted { get; init; }

    /// <summary>The arguments that its start was called with: the settings may be others when a later daemon looks for it. Null in records of earlier versions.</summary>
    public IReadOnlyList<string>? StartArguments { get; init; }

    /// <summary>What its command was made from when it was started (<see cref="GuestCommands.Origin"/>). Null in records of earlier versions.</summary>
    public IReadOnlyList<string>? Command { get; init; }

    /// <summary>The name the guest runs under, <c>vm-101</c>.</summary>
    public string Name => Definition.GuestName;
}
