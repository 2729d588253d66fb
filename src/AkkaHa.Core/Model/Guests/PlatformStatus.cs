namespace AkkaHa.Core.Model.Guests;

/// <summary>What a platform with cluster-wide definitions says about a guest on one node.</summary>
/// <param name="Exists">Whether any node has it.</param>
/// <param name="IsHere">Whether its definition is on this node.</param>
/// <param name="IsNewlyStarted">Whether it has just begun to run here.</param>
/// <param name="HasOtherManager">Whether the platform's own HA manages it.</param>
internal sealed record PlatformStatus(bool Exists, bool IsHere, bool IsNewlyStarted, bool HasOtherManager);
