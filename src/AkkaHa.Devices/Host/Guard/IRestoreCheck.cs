using AkkaHa.Core.Model;

namespace AkkaHa.Devices.Host.Guard;

/// <summary>What the start guard asks a driver. It must not call the hypervisor, which waits for the guard.</summary>
internal interface IRestoreCheck
{
    /// <summary>Whether the guest's last run ended with a save on this host.</summary>
    Task<bool> HasCurrentMemoryAsync(ResourceId id);

    /// <summary>Whether a revert to a snapshot has just ended the guest's process.</summary>
    bool IsReverting(ResourceId id);
}
