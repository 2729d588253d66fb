using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Protocol.ConfigSync;

/// <summary>The shared files of one revision. Sent alone, it brings a node up to date.</summary>
internal sealed record ConfigBundle(ConfigRevision Revision, ImmutableList<ConfigFile> Files);

/// <summary>Asks a node to validate files and stage them for a commit; answered with a result.</summary>
/// <param name="Bundle">The files.</param>
/// <param name="Committed">The previous commit, which the node installs first if it has missed it.</param>
/// <param name="IsDryRun">Whether the files are discarded.</param>
internal sealed record StageConfig(ConfigBundle Bundle, ConfigRevision Committed, bool IsDryRun);

/// <summary>Asks a node to install staged files that are now committed; answered with a result.</summary>
internal sealed record InstallConfig(ConfigRevision Revision);

/// <summary>A node's revision, and a digest of each part that should be identical on all nodes.</summary>
internal sealed record ConfigGossip(
    NodeName Node, ConfigRevision Revision, ImmutableSortedDictionary<string, string> Digests);

/// <summary>Asks the CRM for <see cref="CommittedConfig"/>.</summary>
internal sealed record CommittedConfigRequest;

/// <summary>The committed revision, the generation of the votes, and the removed nodes that may now leave.</summary>
internal sealed record CommittedConfig(ConfigRevision Revision, long Generation, ImmutableList<NodeName> Retired);
