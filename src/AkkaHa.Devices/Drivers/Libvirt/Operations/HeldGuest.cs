using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Guests;

namespace AkkaHa.Devices.Drivers.Libvirt.Operations;

/// <summary>
/// A guest whose process a save or a revert has ended. It is listed as paused until its next process appears, so the
/// cluster keeps it on this node, and fails it over like any other guest.
/// </summary>
/// <param name="Name">Its name, <c>vm-101</c>.</param>
/// <param name="Uuid">Its identity.</param>
/// <param name="Domain">Its name in libvirt.</param>
/// <param name="ProcessId">The process by which the node knows it.</param>
/// <param name="Operation">What holds it.</param>
internal sealed record HeldGuest(string Name, Guid Uuid, string Domain, int ProcessId, GuestOperation Operation)
{
    /// <summary>Stands for the process of a guest that was saved before this daemon started.</summary>
    public const int UnknownProcess = -1;

    /// <summary>Returns why no process will follow; null while one may.</summary>
    public Func<string?> Abandoned { get; init; } = () => null;

    public RunningGuest Report() =>
        new(Name, Uuid, ProcessId, RunState.Paused) { Standstill = Standstill.PlatformTask, Operation = Operation };

    public GuestExit Exit(GuestExitReason reason, string detail) => new(Name, Uuid, ProcessId, reason, detail);
}
