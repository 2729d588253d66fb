using System.Globalization;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Problems;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions.Lifecycle;

/// <summary>Finds the guests that are or were down for longer than their RTO (<c>--rto</c>).</summary>
internal static class RtoViolations
{
    /// <summary>
    /// A message for each. <paramref name="clock"/> is null if the time is unknown or the state is stale.
    /// </summary>
    public static IEnumerable<Problem> Problems(ClusterState state, DateTimeOffset? clock) =>
        from resource in state.Resources.Values
        where resource is { IsWanted: true, Definition.Rto: not null }
        let text = Violation(resource, clock)
        where text is not null
        select new Problem(ProblemKinds.RtoMissed, $"{resource.Id}", text);

    /// <summary>The message if the last recovery exceeded the RTO; otherwise null.</summary>
    public static string? OfLast(ResourceRecord resource) => resource.LastAway is { } away && away > resource.Definition.Rto
        ? $"{resource.Id} was down for {Time(away)} in its last recovery; "
            + $"its RTO is {Time(resource.Definition.Rto.Value)}"
        : null;

    /// <summary>Whether a report ends a recovery that waits for the guest's health check.</summary>
    internal static bool HasBecomeHealthy(ResourceRecord resource, GuestReport guest) =>
        resource.UnhealthySince is not null && guest is { State: GuestState.Running, IsStartingUp: false };

    private static string? Violation(ResourceRecord resource, DateTimeOffset? clock)
    {
        var runs = resource.Actual == ActualState.Started;
        var since = resource.UnhealthySince ?? (runs ? null : resource.AwaySince);
        if (clock - since is { } away && away > resource.Definition.Rto)
        {
            return $"{resource.Id} has been down for {Time(away)}; its RTO is {Time(resource.Definition.Rto.Value)}"
                + (runs ? "; it runs, but its health check has not passed yet" : "");
        }

        return OfLast(resource) is { } last
            ? $"{last}; run 'akkaha clear {resource.Id}' to dismiss this warning"
            : null;
    }

    private static string Time(TimeSpan time) => time < TimeSpan.FromMinutes(2)
        ? string.Create(CultureInfo.InvariantCulture, $"{time.TotalSeconds:0.#} s")
        : string.Create(CultureInfo.InvariantCulture, $"{time.TotalMinutes:0} min");
}
