using AkkaHa.Core.Model;

namespace AkkaHa.Core.Decisions.Drills;

/// <summary>A drill has a node take its shared storages for lost, whatever its probes read.</summary>
/// <param name="Until">Until when; null for not at all.</param>
internal readonly record struct TakenStorages(TimeSpan? Until)
{
    /// <summary>The node is told so. Told again, it lasts no longer.</summary>
    /// <param name="lasts">For how long at most; zero to end it.</param>
    /// <param name="now">The monotonic time.</param>
    public TakenStorages Take(TimeSpan lasts, TimeSpan now) => new(lasts == TimeSpan.Zero ? null : Until > now ? Until : now + lasts);

    /// <summary>What a probe of a storage counts for.</summary>
    public ProbeResult Read(ProbeResult probe, bool isShared, TimeSpan now) =>
        isShared && now < Until
            ? new ProbeResult(false, probe.Latency, "a drill is simulating its failure on this node")
            : probe;
}
