using System.Text.Json.Serialization;

namespace AkkaHa.Client;

/// <summary>The cluster's options.</summary>
/// <param name="AdmissionControl">Whether changes must leave every guest a failover target.</param>
/// <param name="AutoProtect">Whether running unmanaged guests are added automatically.</param>
/// <param name="AutoProtectAfterSeconds">How long such a guest must have been running.</param>
/// <param name="Unprotected">The running guests that automatic protection has not added.</param>
public sealed record ClusterAutomation(
    bool AdmissionControl, bool AutoProtect, double AutoProtectAfterSeconds,
    IReadOnlyList<UnprotectedGuest> Unprotected)
{
    /// <summary>Whether admission control also keeps room for the loss of a zone. Omitted if false.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool ReserveZone { get; init; }
}

/// <summary>A running guest that automatic protection has not added.</summary>
/// <param name="Name">Its name in the hypervisor.</param>
/// <param name="Node">Where it runs.</param>
/// <param name="Status">waiting, exempt or unsuitable.</param>
/// <param name="Reason">Why, as a sentence.</param>
public sealed record UnprotectedGuest(string Name, string Node, string Status, string Reason);

/// <summary>A change to the cluster's options. Omitted ones are kept.</summary>
/// <param name="AdmissionControl">Whether changes must leave every guest a failover target.</param>
/// <param name="AutoProtect">Whether running unmanaged guests are added automatically.</param>
/// <param name="AutoProtectAfterSeconds">How long such a guest must have been running.</param>
public sealed record AutomationChange(
    bool? AdmissionControl = null, bool? AutoProtect = null, double? AutoProtectAfterSeconds = null)
{
    /// <summary>Whether admission control also keeps room for the loss of a zone.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public bool? ReserveZone { get; init; }
}
