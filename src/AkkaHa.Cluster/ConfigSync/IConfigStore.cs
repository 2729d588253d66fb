using System.Collections.Immutable;
using AkkaHa.Core.State;
using AkkaHa.Protocol.ConfigSync;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cluster.ConfigSync;

/// <summary>
/// A node's configuration files. Call the methods through <see cref="RunAsync"/>: they block and throw.
/// </summary>
internal interface IConfigStore
{
    /// <summary>Runs file operations outside the calling actor, one at a time.</summary>
    Task<T> RunAsync<T>(Func<T> work);

    /// <summary>Compares the files with the running settings.</summary>
    ConfigScan Scan();

    /// <summary>Returns the shared file that is in effect, without secrets.</summary>
    ConfigText Show();

    /// <summary>Collects the files that a request asks for.</summary>
    ConfigProposal Propose(ChangeConfig request);

    /// <summary>Validates files, and stores them durably unless it is a dry run.</summary>
    NodeConfigResult Stage(StageConfig request);

    /// <summary>Installs a committed revision if it is staged here and is newer.</summary>
    NodeConfigResult Install(ConfigRevision revision);

    /// <summary>Installs committed files if they are newer.</summary>
    NodeConfigResult Import(ConfigBundle bundle);

    /// <summary>Returns the files that are in effect, for a node that is behind.</summary>
    ConfigBundle Export();

    /// <summary>Puts this node's own files into effect, unless they remove something that is in use.</summary>
    NodeConfigResult Reload(ClusterState state);

    /// <summary>Takes this node out of service, because it was removed. It does not block.</summary>
    void Retire();
}

/// <summary>The digests to compare with other nodes, and what is out of date on this one.</summary>
internal sealed record ConfigScan(ConfigGossip Gossip, ImmutableList<string> Problems);

/// <summary>New shared files, with the revision that they were derived from.</summary>
internal sealed record ConfigProposal(ConfigRevision Base, ImmutableList<ConfigFile> Files, ConfigChange Change);

/// <summary>Published on the event stream after the reloadable properties of the node's context have changed.</summary>
internal sealed record SettingsReloaded(bool HasNewFenceDevices);
