namespace AkkaHa.Protocol.Lrm;

/// <summary>The CRM asks an LRM for a full report now.</summary>
/// <param name="AsOf">The newest log index that the CRM knows as committed; reports repeat the highest one that they were asked with.</param>
internal sealed record ReportRequest(long AsOf)
{
    /// <summary>The auditor's question, for which the node is to look at its guests again; null where a look since that entry is enough.</summary>
    public long? AuditRound { get; init; }
}
