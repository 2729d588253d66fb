using AkkaHa.Devices.Linux.Network;

namespace AkkaHa.Devices.Drivers.Guard;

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

    /// <summary>Makes the platform run the hook, which sends <see cref="GuardSocket.Probe"/> to the daemon.</summary>
    /// <returns>What the platform answered, to explain a probe that did not arrive.</returns>
    Task<string> FireAsync(CancellationToken cancellationToken);
}
