using AkkaHa.Core.Model;
using AkkaHa.Devices.Hypervisors;

namespace AkkaHa.Devices.Host.Migration;

/// <summary>A driver that can tell which running guests could not migrate to this host.</summary>
internal interface ILiveMoveCheck
{
    /// <summary>Those guests, each with the reason. Guests of other drivers are skipped.</summary>
    Task<IReadOnlyDictionary<ResourceId, string>> CheckLiveMovesAsync(IReadOnlyList<VmDefinition> guests);
}
