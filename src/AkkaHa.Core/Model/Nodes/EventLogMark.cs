namespace AkkaHa.Core.Model;

/// <summary>The newest record in a BMC's event log. A BMC's clock is too often wrong to compare times.</summary>
/// <param name="Device">The fence device.</param>
/// <param name="RecordId">The record's ID; null if the log was empty.</param>
/// <param name="Record">Its bytes in hex, since a log that was cleared uses the same IDs again.</param>
internal sealed record EventLogMark(string Device, int? RecordId, string Record);
