using AkkaHa.Core.Model;

namespace AkkaHa.Core.State;

/// <summary>
/// What a failed start leads to: <c>max-restart</c> tries on the node, then <c>max-relocate</c> times another node, then error.
/// Where there is no other node, the one it failed on is tried again instead.
/// </summary>
internal static class StartFailures
{
    /// <summary>The first pause before an error whose cause can pass is tried again; each further one is twice as long.</summary>
    public static readonly TimeSpan FirstPause = TimeSpan.FromSeconds(10);

    /// <summary>The longest pause.</summary>
    public static readonly TimeSpan LongestPause = TimeSpan.FromMinutes(10);

    /// <summary>How long a node that a resource would not start on is avoided.</summary>
    public static readonly TimeSpan Memory = TimeSpan.FromMinutes(10);

    /// <summary>How long a guest must run before its start counts as a success. Guests of commands are looked at every few seconds only.</summary>
    public static readonly TimeSpan Probation = TimeSpan.FromSeconds(30);

    /// <summary>Whether a guest that ends now had not passed its probation.</summary>
    public static bool IsEarly(ResourceRecord resource, DateTimeOffset now) => resource.StartedAt is { } at && at <= now && now - at < Probation;

    /// <summary>Counts one failure on a node.</summary>
    public static ResourceRecord Count(ResourceRecord resource, ReleaseGuest failure)
    {
        if (resource.Actual == ActualState.Error || resource.Requested != RequestedState.Started)
            return resource;
        if (failure.Failure == FailureCause.SelfFence)
            return resource with { Reason = failure.Reason };
        if (failure.Cause == ReleaseCause.Died)
            resource = failure.IsEarly ? EndedEarly(resource, failure.At) : resource with { EarlyEnds = 0 };
        var node = failure.Session.Node;
        var reason = failure.Reason ?? "it exited for an unknown reason";
        var failed = resource with
        {
            FailedStarts = resource.FailedStarts + 1,
            FailedNodes = IsForgotten(resource.FailedAt, failure.At) ? [] : resource.FailedNodes,
            FailedAt = failure.At ?? resource.FailedAt,
            Reason = $"{node}: {reason}",
        };
        // A guest that hung was given its tries already, as resets; and a hypervisor that is silent or may start nothing was waited for.
        if (failure.Failure is not (FailureCause.Hung or FailureCause.Dependency) && failed.FailedStarts <= failed.Definition.MaxRestart)
            return failed;
        failed = failed with { FailedStarts = 0, Relocations = failed.Relocations + 1, FailedNodes = failed.FailedNodes.Add(node) };
        if (failed.Relocations <= failed.Definition.MaxRelocate)
            return failed;
        // What kills a guest again and again may be outside it, such as a host that is short of memory.
        var isLoop = failed.EarlyEnds > 1;
        var canPass = failure.Failure != FailureCause.Guest || isLoop;
        return failed with
        {
            Actual = ActualState.Error,
            RetryAt = canPass && failure.At is { } at ? at + Pause(failed.Retries) : null,
            Retries = canPass ? failed.Retries + 1 : failed.Retries,
            Reason = $"{(isLoop ? "it exited right after each start" : "its start failed")} on "
                + $"{string.Join(", ", failed.FailedNodes)}; the last reason: {reason}",
        };
    }

    /// <summary>Whether a failure is so long ago, or so far ahead of a clock that was set back, that it counts no more.</summary>
    public static bool IsForgotten(DateTimeOffset? failedAt, DateTimeOffset? now) =>
        failedAt is { } at && now is { } then && (then - at >= Memory || at - then >= Memory);

    /// <summary>Each start that was confirmed has set the counters back. They go on from where the early ends before this one had brought them.</summary>
    private static ResourceRecord EndedEarly(ResourceRecord resource, DateTimeOffset? now)
    {
        var before = now - resource.FailedAt < LongestPause + Memory ? resource.EarlyEnds : 0;
        var (nodes, tries) = Math.DivRem(before, resource.Definition.MaxRestart + 1L);
        var (series, relocations) = Math.DivRem(nodes, resource.Definition.MaxRelocate + 1L);
        return resource with { EarlyEnds = before + 1, FailedStarts = (int)tries, Relocations = (int)relocations, Retries = (int)series };
    }

    private static TimeSpan Pause(int retries) =>
        retries < 6 ? FirstPause * (1 << retries) : LongestPause;
}
