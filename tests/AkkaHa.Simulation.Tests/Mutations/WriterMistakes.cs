using AkkaHa.Core.Decisions.Guard;
using AkkaHa.Core.Decisions.Starts;

namespace AkkaHa.Simulation.Tests.Mutations;

/// <summary>Mistakes that take a silence or an outdated list for a fact, which the oracles must find.</summary>
internal static class WriterMistakes
{
    /// <summary>A guest that has another one's disk counts only while its host reports it.</summary>
    [Patch(typeof(StartCheck), "MayRunBorrower")]
    public static class BorrowerForgotten
    {
        public static void Postfix(ref bool __result) => __result = false;
    }

    /// <summary>The guard trusts the list of an earlier boot.</summary>
    [Patch(typeof(ReturningHosts), nameof(ReturningHosts.MustAwaitList))]
    public static class OldListTrusted
    {
        public static void Prefix(ref bool isListCurrent) => isListCurrent = true;
    }

    /// <summary>A guest that the guard does not check counts as unmanaged.</summary>
    [Patch(typeof(ReturningHosts), nameof(ReturningHosts.IsManaged))]
    public static class UnlistedGuestStarted
    {
        public static void Prefix(ref GuardReply reply) => reply = reply with { Unlisted = [] };
    }
}
