using AkkaHa.Core.Model;

namespace AkkaHa.Devices.Storage;

/// <summary>Probes one storage of this node.</summary>
internal interface IStorageProbe
{
    /// <summary>The storage.</summary>
    StorageDefinition Storage { get; }

    /// <summary>Probes once. An exception is a problem of the node, and says nothing about the storage.</summary>
    /// <param name="deadline">The limit for the whole probe. A probe that hangs longer is abandoned and fails.</param>
    /// <param name="cancellationToken">Cancels the probe.</param>
    Task<ProbeResult> ProbeAsync(TimeSpan deadline, CancellationToken cancellationToken = default);
}
