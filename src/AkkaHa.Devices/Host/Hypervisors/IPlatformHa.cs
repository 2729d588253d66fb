using AkkaHa.Core.Decisions.Following;

namespace AkkaHa.Devices.Host.Hypervisors;

/// <summary>
/// The HA configuration of a platform whose own manager AkkaHa can replace. Only the CRM calls it, one call at a time.
/// </summary>
/// <remarks>A failure is an <see cref="IOException"/>.</remarks>
internal interface IPlatformHa
{
    /// <summary>Null while AkkaHa is not the platform's manager. It fails if the platform has no quorum here.</summary>
    Task<HaConfig?> ReadAsync();

    Task PublishAsync(HaStatus status);

    /// <summary>Returns false, and changes nothing, while someone else holds the platform's lock.</summary>
    Task<bool> TakeAsync(QueueStep step);

    /// <summary>Changes the configuration with the platform's own tools, which may refuse.</summary>
    Task WriteAsync(HaConfig present, HaConfig wanted);

    /// <summary>Converts the groups to rules. Returns false if a node's version does not allow that yet.</summary>
    Task<bool> ConvertGroupsAsync();
}
