using System.Collections.Immutable;
using AkkaHa.Core.Model;

namespace AkkaHa.Protocol.Lrm;

/// <summary>The CRM asks a node what is behind the names of disks, where its own node does not reach their storage. The answer is a <see cref="DiskSights"/>.</summary>
/// <param name="Disks">The disks.</param>
internal sealed record DiskLookRequest(ImmutableArray<DiskDefinition> Disks);
