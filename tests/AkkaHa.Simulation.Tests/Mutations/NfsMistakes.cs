using AkkaHa.Core.Decisions.Failures;
using AkkaHa.Core.Model;
using HarmonyLib;

namespace AkkaHa.Simulation.Tests.Mutations;

/// <summary>Mistakes in the release of NFS locks, which the oracle must find.</summary>
internal static class NfsMistakes
{
    /// <summary>A reading of "off" stays valid.</summary>
    [HarmonyPatch(typeof(NfsReleases), nameof(NfsReleases.Deadline))]
    public static class ReadingNeverExpires
    {
        public static void Postfix(ref TimeSpan? __result) => __result += TimeSpan.FromHours(1);
    }

    /// <summary>A proof in the log counts as a reading.</summary>
    [HarmonyPatch(typeof(NfsReleases), nameof(NfsReleases.Deadline))]
    public static class PowerNotReadAgain
    {
        public static void Prefix(ref TimeSpan? readAt, TimeSpan now) => readAt ??= now;
    }

    /// <summary>A client that two nodes share is released.</summary>
    [HarmonyPatch(typeof(NfsReleases), "NodesOf")]
    public static class SharedOwnerReleased
    {
        public static void Postfix(ref IEnumerable<NodeName> __result) => __result = __result.Take(1);
    }
}
