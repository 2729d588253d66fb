using System.Collections.Immutable;
using AkkaHa.Core.Model;

namespace AkkaHa.Protocol.Fencing;

/// <summary>The CRM asks a node to record on the storages which storage clients its running guests use.</summary>
internal sealed record RegisterStorageClients(ImmutableList<GuestInstance> Instances);
