using AkkaHa.Core.Model;

namespace AkkaHa.Devices.Host.Hypervisors;

/// <summary>A store that replaces a local definition which is older than the committed one.</summary>
internal interface IDefinitionRollback
{
    /// <summary>What it has replaced since the last call; null if nothing.</summary>
    string? TakeNotice(Guid guest);

    /// <summary>Whether a start with the platform's tools would use such a definition. Calls no hypervisor.</summary>
    Task<bool> IsRolledBackAsync(ResourceId id);
}
