using System.Collections.Immutable;
using AkkaHa.Core.Model.Starts;
using AkkaHa.Devices.Linux.Network;

namespace AkkaHa.Devices.Host.Guard;

/// <summary>Why a hook has not fired, and the command that repairs it.</summary>
internal sealed record HookAnswer(string Text, string Remedy = "akkaha guard install");

/// <summary>A platform's hook, as the daemon sees it.</summary>
internal interface IGuardHook
{
    bool IsInstalled { get; }

    Task<Finding> StatusAsync();

    /// <summary>Whether the daemon starts guests paused, so that the gate is checked again before they run.</summary>
    bool StartsPaused => true;

    /// <summary>Replaces an installed hook that another version has written.</summary>
    void Upgrade()
    {
    }

    /// <summary>Writes the files that the settings and the list call for. Returns why it cannot, or null.</summary>
    Task<HookAnswer?> CoverAsync(IReadOnlyList<GuardEntry> list, CancellationToken cancellationToken) =>
        Task.FromResult<HookAnswer?>(null);

    /// <summary>Makes the platform run the hook, which sends <see cref="GuardSocket.Probe"/> to the daemon.</summary>
    /// <returns>What the platform answered, to explain a probe that did not arrive.</returns>
    Task<HookAnswer> FireAsync(CancellationToken cancellationToken);

    /// <summary>The guests that are defined on this host; null if the hook delays none after a boot.</summary>
    ImmutableList<Guid>? DefinedGuests() => null;

    /// <summary>Repeats one of the <see cref="DelayedStarts"/>. Returns why it failed, or null.</summary>
    /// <exception cref="IOException">The platform does not answer.</exception>
    Task<string?> StartDelayedAsync(Guid guest, CancellationToken cancellationToken) =>
        Task.FromResult<string?>("this platform delays no starts");
}
