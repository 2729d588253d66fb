using AkkaHa.Core.Model;

namespace AkkaHa.Core.State.Resources;

/// <summary>
/// Escalates failed starts: <c>max-restart</c> retries on the node, then <c>max-relocate</c> other nodes, then error.
/// If there is no other node, the same one is tried again.
/// </summary>
internal static class StartFailures
{
    /// <summary>The first delay before a transient error is retried. It doubles with each retry.</summary>
    public static readonly TimeSpan FirstRetryDelay = TimeSpan.FromSeconds(10);

    public static readonly TimeSpan MaxRetryDelay = TimeSpan.FromMinutes(10);

    /// <summary>How long a node is avoided after a resource failed to start there.</summary>
    public static readonly TimeSpan FailureExpiry = TimeSpan.FromMinutes(10);

    /// <summary>
    /// How long a guest must run for its start to count as a success. The command driver polls its guests only every
    /// few seconds.
    /// </summary>
    public static readonly TimeSpan Probation = TimeSpan.FromSeconds(30);

    /// <summary>A crash this soon after the last failure continues a crash loop, even after the probation.</summary>
    public static readonly TimeSpan CrashWindow = TimeSpan.FromMinutes(5);

    public static bool HasJustFailed(ResourceRecord resource, DateTimeOffset now) =>
        resource.FailedAt is { } at && at <= now && now - at < CrashWindow;

    public static bool IsCrashLoop(ResourceRecord resource, DateTimeOffset now) =>
        resource.EarlyEnds > 1 && HasJustFailed(resource, now);

    /// <summary>Whether a guest that exits now is still in its probation.</summary>
    public static bool IsEarly(ResourceRecord resource, DateTimeOffset now) =>
        resource.StartedAt is { } at && at <= now && now - at < Probation;

    /// <summary>Counts one failure on a node.</summary>
    public static ResourceRecord Count(ResourceRecord resource, ReleaseGuest failure, FeatureLevel level)
    {
        if (resource.Actual == ActualState.Error || resource.Requested != RequestedState.Started)
            return resource;
        if (failure.Failure == FailureCause.SelfFence)
            return resource with { Reason = failure.Reason };
        if (failure.Cause == ReleaseCause.Died)
            resource = failure.IsEarly ? CountEarlyExit(resource, failure.At) : resource with { EarlyEnds = 0 };
        var node = failure.Session.Node;
        var reason = failure.Reason ?? "it exited for an unknown reason";
        var failed = resource with
        {
            FailedStarts = resource.FailedStarts + 1,
            FailedNodes = IsExpired(resource.FailedAt, failure.At) ? [] : resource.FailedNodes,
            FailedAt = failure.At ?? resource.FailedAt,
            Reason = $"{node}: {reason}",
        };
        // The guest is not at fault, and must still start by itself once a node has been repaired.
        if (failure.WasDoubted)
            return failed with { FailedStarts = 0, FailedNodes = failed.FailedNodes.Add(node) };
        // A hung guest has had its retries as resets. An unresponsive or unready hypervisor was already waited for.
        var hadRetries = failure.Failure is FailureCause.Hung or FailureCause.Dependency;
        if (!hadRetries && failed.FailedStarts <= failed.Definition.MaxRestart)
            return failed;
        failed = failed with
        {
            FailedStarts = 0,
            Relocations = failed.Relocations + 1,
            FailedNodes = failed.FailedNodes.Add(node),
        };
        if (failed.Relocations <= failed.Definition.MaxRelocate)
            return failed;
        // A fault of a host often looks like the guest's own, as when an upgrade has removed one of QEMU's libraries.
        var isLoop = failed.EarlyEnds > 1;
        var isTransient = level >= FeatureLevel.Release07 || failure.Failure != FailureCause.Guest || isLoop;
        return failed with
        {
            Actual = ActualState.Error,
            RetryAt = isTransient && failure.At is { } at ? at + RetryDelay(failed.Retries) : null,
            Retries = isTransient ? failed.Retries + 1 : failed.Retries,
            Reason = $"{(isLoop ? "it exited right after each start" : "its start failed")} on "
                + $"{string.Join(", ", failed.FailedNodes)}; the last reason: {reason}",
        };
    }

    /// <summary>
    /// Whether a failure has expired. One that lies as far in the future counts too, since the clock was set back.
    /// </summary>
    public static bool IsExpired(DateTimeOffset? failedAt, DateTimeOffset? now) =>
        failedAt is { } at && now is { } then && (then - at >= FailureExpiry || at - then >= FailureExpiry);

    /// <summary>Each confirmed start resets the counters, so they are rebuilt from the number of early exits.</summary>
    private static ResourceRecord CountEarlyExit(ResourceRecord resource, DateTimeOffset? now)
    {
        var before = now - resource.FailedAt < MaxRetryDelay + FailureExpiry ? resource.EarlyEnds : 0;
        var (nodes, tries) = Math.DivRem(before, resource.Definition.MaxRestart + 1L);
        var (series, relocations) = Math.DivRem(nodes, resource.Definition.MaxRelocate + 1L);
        return resource with
        {
            EarlyEnds = before + 1,
            FailedStarts = (int)tries,
            Relocations = (int)relocations,
            Retries = (int)series,
        };
    }

    private static TimeSpan RetryDelay(int retries) =>
        retries < 6 ? FirstRetryDelay * (1 << retries) : MaxRetryDelay;
}
