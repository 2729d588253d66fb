using AkkaHa.Core.Model;

namespace AkkaHa.Core.Decisions.Drills;

/// <summary>
/// A drill makes a node treat its shared storages as lost until a monotonic time, whatever its probes find.
/// </summary>
internal readonly record struct DrillStorageOutage(TimeSpan? Until)
{
    /// <summary>
    /// Starts the outage, or ends it if <paramref name="lasts"/> is zero. A repeat does not extend it.
    /// </summary>
    public DrillStorageOutage Apply(TimeSpan lasts, TimeSpan now) =>
        new(lasts == TimeSpan.Zero ? null : Until > now ? Until : now + lasts);

    /// <summary>Turns a probe's result into a failure during the outage.</summary>
    public ProbeResult Read(ProbeResult probe, bool isShared, TimeSpan now) =>
        isShared && now < Until
            ? new ProbeResult(false, probe.Latency, "a drill is simulating its failure on this node")
            : probe;
}
