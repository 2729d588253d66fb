namespace AkkaHa.Protocol.Lrm;

/// <summary>The CRM asks an LRM for a full report now.</summary>
/// <param name="AsOf">
/// The newest log index that the CRM knows is committed. Reports echo the highest one received.
/// </param>
internal sealed record ReportRequest(long AsOf)
{
    /// <summary>
    /// The audit round for which the node must scan its guests again; null if any scan since that log entry will do.
    /// </summary>
    public long? AuditRound { get; init; }
}
