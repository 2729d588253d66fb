using AkkaHa.Devices.Linux.Network;

namespace AkkaHa.Devices.Drivers.Guard;

/// <summary>A platform's hook, as the daemon sees it.</summary>
internal interface IGuardHook
{
    /// <summary>Whether the hook is in place for this node.</summary>
    bool IsInstalled { get; }

    /// <summary>The hook's state on this host, for an operator.</summary>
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
