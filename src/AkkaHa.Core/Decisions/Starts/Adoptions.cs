using AkkaHa.Core.Model;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions.Starts;

/// <summary>Tells an existing guest that is being added from one that is down. The log has one state for both.</summary>
internal static class Adoptions
{
    /// <summary>After this time, whatever it waits for is a problem.</summary>
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(30);

    public static bool IsUnderWay(ResourceRecord guest, IReadOnlyList<StartBlocker> blockers, DateTimeOffset now)
    {
        var isNew = guest is { Actual: ActualState.Recovery, FailedAt: null } && guest.Token == default;
        var exists = guest.Definition.Driver is not null || blockers.Any(b => b.Kind == BlockerKind.UnmanagedCopy);
        return isNew && exists && !(now - guest.WaitsSince > Limit)
            && blockers.All(blocker => blocker.Kind is BlockerKind.AnswerPending or BlockerKind.UnmanagedCopy);
    }
}
