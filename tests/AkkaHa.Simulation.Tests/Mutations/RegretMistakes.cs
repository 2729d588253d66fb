using AkkaHa.Core.Decisions.Failures;
using AkkaHa.Core.Leases;
using AkkaHa.Core.Model;

namespace AkkaHa.Simulation.Tests.Mutations;

/// <summary>Mistakes in waiting for a silent host, which the oracles must find.</summary>
internal static class RegretMistakes
{
    /// <summary>A guest that cannot be held is killed when its node's lease ends.</summary>
    [Patch(typeof(FreezeState), nameof(FreezeState.Overrun))]
    public static class KillsWithTheLease
    {
        public static void Postfix(ref TimeSpan __result) => __result = TimeSpan.Zero;
    }

    /// <summary>A host is denied long before its watchdog can prove anything.</summary>
    [Patch(typeof(NodeGrace), "WaitsForBound")]
    public static class DeniesBeforeItHelps
    {
        public static void Postfix(ref bool __result) => __result = false;
    }

    /// <summary>The voters do not wait for the overrun.</summary>
    [Patch(typeof(LeaseTerms), nameof(LeaseTerms.With))]
    public static class BoundWithoutTheOverrun
    {
        public static void Postfix(LeaseTerms __instance, ref LeaseTerms __result) => __result = __instance;
    }
}
