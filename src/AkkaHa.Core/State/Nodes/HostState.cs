namespace AkkaHa.Core.State.Nodes;

/// <summary>What the log proves about a host. A driver needs it before it takes anything away from that host.</summary>
internal enum HostState
{
    /// <summary>Nothing is proven: it is lost, or has never joined.</summary>
    Unproven,

    /// <summary>It is online, and is asked before every start.</summary>
    Member,

    /// <summary>Its managed guests are proven gone. The host itself may be on.</summary>
    GuestsGone,

    /// <summary>It is proven off, or was shut down.</summary>
    Off,
}

/// <summary>Reads a <see cref="HostState"/> from the log.</summary>
internal static class HostStates
{
    public static HostState Of(NodeRecord node) => node switch
    {
        { IsOnline: true } => HostState.Member,
        { Condition: not NodeCondition.Offline } or { Proof: null } => HostState.Unproven,
        { HostMayBeOn: true } => HostState.GuestsGone,
        _ => HostState.Off,
    };
}
