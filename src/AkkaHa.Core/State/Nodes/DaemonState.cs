namespace AkkaHa.Core.State.Nodes;

/// <summary>What the log knows about an orderly stop of a boot's daemon.</summary>
internal enum DaemonState
{
    /// <summary>Its absence is a failure.</summary>
    Expected,

    /// <summary>It has announced its stop, and has opened no session since.</summary>
    Stopped,

    /// <summary>
    /// Its absence counts as a stop even without a log entry, because it is back from a stop or another stop has cost
    /// quorum. This lasts until the boot confirms that it obeys its lease.
    /// </summary>
    MayStop,
}
