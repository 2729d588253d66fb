using System.Collections.Immutable;
using AkkaHa.Core.Model;

namespace AkkaHa.Protocol.Fencing;

/// <summary>The CRM asks a node to record on the storages which clients its running guests are.</summary>
/// <param name="Instances">The guests.</param>
internal sealed record RegisterStorageClients(ImmutableList<GuestInstance> Instances);
