using AkkaHa.Core.Model;

namespace AkkaHa.Devices.Host.Hypervisors;

/// <summary>A definition store that can judge the guest of another node.</summary>
internal interface IDefinitionReview
{
    /// <summary>The guest as this node would describe it, but with its committed source; null if it cannot.</summary>
    Task<ResourceDefinition?> ReviewAsync(ResourceDefinition committed);
}
