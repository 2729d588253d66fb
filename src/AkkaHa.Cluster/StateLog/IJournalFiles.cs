using AkkaHa.Core.Log;

namespace AkkaHa.Cluster.StateLog;

/// <summary>
/// The files behind a replica's journal. Calls take effect in order, and before any later read of the journal.
/// </summary>
internal interface IJournalFiles
{
    /// <summary>Why the journal must not be used; null while no damage is known. It never blocks.</summary>
    string? Damage { get; set; }

    /// <summary>
    /// Reads all records, and sets <see cref="Damage"/> if one is damaged. A failing disk does not count as damage.
    /// </summary>
    Task CheckAsync();

    /// <summary>Sets the files aside, and starts a journal with this snapshot. Returns whether that worked.</summary>
    Task<bool> ReplaceAsync(ReplicaImage image, long sequenceNr);

    /// <summary>Replaces the journal only if a check finds damage.</summary>
    Task RepairAsync(ReplicaImage image, long sequenceNr);
}
