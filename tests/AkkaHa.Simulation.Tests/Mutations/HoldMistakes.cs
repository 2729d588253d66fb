using System.Runtime.CompilerServices;
using AkkaHa.Devices.Fencing.Hold;
using AkkaHa.Devices.Fencing.SelfFence;
using AkkaHa.Simulation.Devices;

namespace AkkaHa.Simulation.Tests.Mutations;

/// <summary>Mistakes in holding guests, which the oracles must find.</summary>
internal static class HoldMistakes
{
    /// <summary>The daemon kills guests that the feeder could hold.</summary>
    [Patch(typeof(FreezeKeeper), nameof(FreezeKeeper.SparesGuests))]
    public static class KillsInsteadOfHolding
    {
        public static void Postfix(FreezeKeeper __instance, ref bool __result) => __result = __instance.KeepsGuests;
    }

    /// <summary>The watchdog is not fed during a hold.</summary>
    [Patch(typeof(HoldKeeper), nameof(HoldKeeper.Enforce))]
    public static class ResetsInAHold
    {
        public static void Postfix(ref bool __result) => __result = false;
    }

    /// <summary>The guests are thawed when the hold ends, before they are killed.</summary>
    [Patch(typeof(HoldKeeper), "EndWith")]
    public static class ThawsBeforeTheKill
    {
        public static void Postfix(HoldKeeper __instance) => TryRelease(__instance);

        [UnsafeAccessor(UnsafeAccessorKind.Method)]
        private static extern bool TryRelease(HoldKeeper keeper);
    }

    /// <summary>The filter is lifted as soon as the guests have exited.</summary>
    [Patch(typeof(SimulatedHoldHost), nameof(SimulatedHoldHost.IsEmpty))]
    public static class LiftsTheFilterAfterTheKill
    {
        public static void Postfix(SimulatedHoldHost __instance, ref bool __result) => __result = !__instance.IsAnyAlive;
    }

    /// <summary>The guests are released without a lease.</summary>
    [Patch(typeof(HoldKeeper), nameof(HoldKeeper.Follow))]
    public static class ReleasesWithoutAMajority
    {
        public static void Prefix(HoldKeeper __instance, ref bool hasDeadline)
        {
            __instance.Hear(TimeSpan.MaxValue);
            hasDeadline = true;
        }
    }
}
