using System.Collections.Immutable;
using AkkaHa.Core.Model;

namespace AkkaHa.Protocol.Lrm;

/// <summary>
/// The CRM asks a node to resolve the identities of disks whose storage the CRM's own node cannot reach; answered with
/// <see cref="DiskSights"/>.
/// </summary>
internal sealed record DiskIdentityRequest(ImmutableArray<DiskDefinition> Disks);
