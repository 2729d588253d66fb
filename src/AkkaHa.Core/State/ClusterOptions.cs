using AkkaHa.Core.Log;

namespace AkkaHa.Core.State;

/// <summary>The automatic behaviour that an administrator has turned on.</summary>
/// <param name="AdmissionControl">Whether commands must leave every guest a failover target.</param>
/// <param name="AutoProtect">Whether running unmanaged guests are added.</param>
/// <param name="AutoProtectAfter">How long such a guest must have been running.</param>
internal sealed record ClusterOptions(bool AdmissionControl, bool AutoProtect, TimeSpan AutoProtectAfter)
{
    public static ClusterOptions Default { get; } = new(false, false, TimeSpan.FromMinutes(5));

    /// <summary>Whether admission control also asks for a target outside each guest's zone.</summary>
    public bool ReservesZone { get; init; }

    /// <summary>The value of <c>--admission-control</c>.</summary>
    public string Admission => !AdmissionControl ? "off" : ReservesZone ? "zone" : "on";
}

/// <summary>Changes the <see cref="ClusterOptions"/> that are not null.</summary>
internal sealed record SetOptions(
    bool? AdmissionControl = null, bool? AutoProtect = null, TimeSpan? AutoProtectAfter = null,
    bool? ReservesZone = null) : LogCommand
{
    public ClusterState Apply(ClusterState state) => state with
    {
        Options = new(
            AdmissionControl ?? state.Options.AdmissionControl,
            AutoProtect ?? state.Options.AutoProtect,
            AutoProtectAfter ?? state.Options.AutoProtectAfter)
        {
            ReservesZone = ReservesZone ?? state.Options.ReservesZone,
        },
    };
}
