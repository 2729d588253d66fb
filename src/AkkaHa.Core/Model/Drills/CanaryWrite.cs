namespace AkkaHa.Core.Model;

/// <summary>The first write that the CRM saw from a canary after a drill had moved or restarted it.</summary>
/// <param name="Drill">The drill, by its log entry.</param>
/// <param name="Canary">The canary.</param>
/// <param name="At">When it was seen; null if the CRM cannot read the disk.</param>
internal sealed record CanaryWrite(long Drill, ResourceId Canary, DateTimeOffset? At);
