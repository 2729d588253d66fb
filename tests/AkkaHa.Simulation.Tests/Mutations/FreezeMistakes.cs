using AkkaHa.Cluster.Leases;
using AkkaHa.Core.Decisions.Failures;
using AkkaHa.Core.Leases;
using AkkaHa.Devices.Fencing.SelfFence;

namespace AkkaHa.Simulation.Tests.Mutations;

/// <summary>Mistakes in freezing and in the storage heartbeat, which the oracles must find.</summary>
internal static class FreezeMistakes
{
    /// <summary>Guests end with the lease.</summary>
    [Patch(typeof(FreezeKeeper), nameof(FreezeKeeper.KeepsGuests))]
    public static class KillsWithoutQuorum
    {
        public static void Postfix(ref bool __result) => __result = false;
    }

    /// <summary>A kill is not reported.</summary>
    [Patch(typeof(FreezeActor), "Record")]
    public static class KillsSilently
    {
        public static bool Prefix() => false;
    }

    /// <summary>A node with power gets no grace.</summary>
    [Patch(typeof(NodeGrace), nameof(NodeGrace.Protects))]
    public static class FencesAtOnce
    {
        public static void Postfix(ref bool __result) => __result = false;
    }

    /// <summary>The heartbeat stops with the daemon.</summary>
    [Patch(typeof(DaemonStandIn), nameof(DaemonStandIn.Tick))]
    public static class NoStandIn
    {
        public static bool Prefix() => false;
    }

    /// <summary>An area extends the lease although it holds a denial.</summary>
    [Patch(typeof(FreezeState), nameof(FreezeState.Read))]
    public static class DenialNotRead
    {
        public static void Postfix(FreezeState __instance, ref FreezeState __result) => __result = __instance;
    }

    /// <summary>Time is a proof although the denial is on no storage.</summary>
    [Patch(typeof(BoundProof), "StorageRemaining")]
    public static class DenialNotWritten
    {
        public static void Postfix(ref TimeSpan? __result) => __result = TimeSpan.Zero;
    }

    /// <summary>One readable area of several extends the lease.</summary>
    [Patch(typeof(FreezeState), "Oldest")]
    public static class AnyAreaExtends
    {
        public static void Postfix(List<TimeSpan?> reads, ref TimeSpan? __result) => __result = reads.Max();
    }

    /// <summary>The last heartbeat is the daemon's, although the feeder has gone on.</summary>
    [Patch(typeof(HeartbeatImage), "WriteIn")]
    public static class FeederBlockIgnored
    {
        public static bool Prefix(int block) => (block - 1) % HeartbeatImage.BlocksPerSlot != HeartbeatImage.FeederCopy;
    }

    /// <summary>A read extends the lease although the write before it has failed.</summary>
    [Patch(typeof(AreaRead), nameof(AreaRead.WrittenAt))]
    public static class ReadAloneExtends
    {
        public static void Postfix(AreaRead __instance, ref TimeSpan? __result) => __result = __instance.Started;
    }

    /// <summary>A node with a time proof freezes like one without.</summary>
    [Patch(typeof(FreezeState), nameof(FreezeState.IsUnconditional))]
    public static class FreezesWithoutStorage
    {
        public static void Postfix(FreezeState __instance, ref bool __result) => __result = __instance.IsPermitted;
    }

    /// <summary>A node acknowledges its denial while guests still run.</summary>
    [Patch(typeof(FrozenGuests), "IsEmptyAsync")]
    public static class EndedTooEarly
    {
        public static void Postfix(ref Task<bool> __result) => __result = Task.FromResult(true);
    }
}
