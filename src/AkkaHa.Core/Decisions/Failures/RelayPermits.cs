using System.Collections.Immutable;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.Decisions.Failures;

/// <summary>
/// The permits that a member has issued for power-off orders relayed by the CRM. A delayed order could hit a node that
/// runs guests again. So an order is executed only if it is promptly repeated with a permit, and only once.
/// </summary>
internal sealed record RelayPermits
{
    private static readonly TimeSpan ValidFor = TimeSpan.FromSeconds(1);

    private ImmutableSortedDictionary<long, TimeSpan> Given { get; init; } = ImmutableSortedDictionary<long, TimeSpan>.Empty;

    private long Last { get; init; }

    /// <summary>
    /// Why a member refuses to use its devices for the CRM; null if it agrees. A member that has not just reached a
    /// majority itself switches nothing.
    /// </summary>
    public static string? Refusal(
        NodeName self, NodeName target, bool isReading, bool hasMajority, IEnumerable<string> wanted,
        IReadOnlyCollection<string> proving) =>
        !isReading && !hasMajority ? $"{self} has not had quorum recently"
        : wanted.FirstOrDefault(name => !proving.Contains(name)) is { } missing
            ? $"{self} has no device '{missing}' that proves {target} off"
        : null;

    /// <summary>
    /// Handles an order. Returns the permit with which it must be repeated, or null to execute it. A reading needs no
    /// permit.
    /// </summary>
    public (RelayPermits Next, long? Again) Take(bool isReading, long permit, TimeSpan now)
    {
        if (isReading)
            return (this, null);
        var valid = Given.RemoveRange(Given.Where(g => now - g.Value > ValidFor).Select(g => g.Key));
        return valid.ContainsKey(permit)
            ? (this with { Given = valid.Remove(permit) }, null)
            : (this with { Given = valid.Add(Last + 1, now), Last = Last + 1 }, Last + 1);
    }
}
