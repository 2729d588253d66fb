using AkkaHa.Core.Log;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.State;

/// <summary>
/// Kills a guest whose node has lost one of its storages, since a guest with a hung disk cannot shut down. Its policy
/// decides whether it starts elsewhere or waits for an operator.
/// </summary>
/// <param name="Id">The resource.</param>
/// <param name="Storage">The lost storage.</param>
/// <param name="Target">The node to start it on; null to leave that to its policy.</param>
internal sealed record LeaveStorage(ResourceId Id, string Storage, NodeName? Target) : LogCommand
{
    /// <summary>Whether only the guest's process has lost the storage, so that it can restart in place.</summary>
    internal bool AreWritesFailing { get; init; }
}
