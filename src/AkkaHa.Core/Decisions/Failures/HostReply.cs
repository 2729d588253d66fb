namespace AkkaHa.Core.Decisions.Failures;

/// <summary>The result of a TCP connection attempt to a node's port.</summary>
internal enum HostReply
{
    /// <summary>No reply in time.</summary>
    Silent,

    /// <summary>Refused: by the host's kernel while the daemon is down, or by a firewall on the way.</summary>
    Reset,

    /// <summary>Accepted.</summary>
    Accepted,
}
