using AkkaHa.Core.Decisions.Failures;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Fencing;

namespace AkkaHa.Simulation.Tests.Mutations;

/// <summary>Mistakes in what follows the death of a host, which the oracles must find.</summary>
internal static class ReleaseMistakes
{
    /// <summary>A reading of "off" stays valid.</summary>
    [Patch(typeof(StorageReleases), nameof(StorageReleases.Deadline))]
    public static class ReadingNeverExpires
    {
        public static void Postfix(ref TimeSpan? __result) => __result += TimeSpan.FromHours(1);
    }

    /// <summary>A proof in the log counts as a reading.</summary>
    [Patch(typeof(StorageReleases), nameof(StorageReleases.Deadline))]
    public static class PowerNotReadAgain
    {
        public static void Prefix(ref TimeSpan? readAt, TimeSpan now) => readAt ??= now;
    }

    /// <summary>A client that two nodes share is released.</summary>
    [Patch(typeof(NfsClients), "NodesOf")]
    public static class SharedOwnerReleased
    {
        public static void Postfix(ref IEnumerable<NodeName> __result) => __result = __result.Take(1);
    }

    /// <summary>A panic counts although it precedes the mark.</summary>
    [Patch(typeof(EventLogReader), "FirstAfterAsync")]
    public static class OldPanicCounts
    {
        public static void Prefix(ref EventLogMark mark) => mark = mark with { RecordId = null };
    }
}
