namespace AkkaHa.Protocol.Lrm;

/// <summary>The CRM asks an LRM for a full report now.</summary>
/// <param name="AsOf">The newest log index that the CRM knows as committed; reports repeat the highest one that they were asked with.</param>
public sealed record ReportRequest(long AsOf)
{
    /// <summary>Whether the node is to look at its guests again, though it has done so since that entry.</summary>
    public bool IsAfresh { get; init; }
}
