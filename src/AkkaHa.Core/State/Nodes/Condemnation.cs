using AkkaHa.Core.Model;

namespace AkkaHa.Core.State;

/// <summary>A node that is to be fenced because a guest there cannot be stopped.</summary>
/// <param name="Id">The guest's resource.</param>
/// <param name="Since">Since when, on the CRM's wall clock.</param>
/// <param name="Reason">The reason that the node reported.</param>
internal sealed record Condemnation(ResourceId Id, DateTimeOffset Since, string Reason);
