using System.Collections.Immutable;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.Decisions.Failures;

/// <summary>
/// What a member has answered to orders to switch a node off for the CRM. An order may have been on its way for long, and the node may run guests again: only one
/// that is given again at once, with the permit, switches anything, and only once.
/// </summary>
internal sealed record RelayPermits
{
    private static readonly TimeSpan ValidFor = TimeSpan.FromSeconds(1);

    private ImmutableSortedDictionary<long, TimeSpan> Given { get; init; } = ImmutableSortedDictionary<long, TimeSpan>.Empty;

    private long Last { get; init; }

    /// <summary>Why a member does not use its devices for the CRM; null if it does.</summary>
    /// <param name="self">The member.</param>
    /// <param name="target">Whose power it is about.</param>
    /// <param name="isReading">Whether it only reads.</param>
    /// <param name="hasMajority">Whether it has just heard a majority of the votes itself: one that is cut off switches nothing.</param>
    /// <param name="wanted">The devices that the order names.</param>
    /// <param name="proving">Its devices that prove the target off.</param>
    public static string? Refusal(NodeName self, NodeName target, bool isReading, bool hasMajority, IEnumerable<string> wanted, IReadOnlyCollection<string> proving) =>
        !isReading && !hasMajority ? $"{self} has not had quorum recently"
        : wanted.FirstOrDefault(name => !proving.Contains(name)) is { } missing ? $"{self} has no device '{missing}' that proves {target} off"
        : null;

    /// <summary>An order has come. One that only reads needs no permit.</summary>
    /// <param name="isReading">Whether it only reads.</param>
    /// <param name="permit">The permit that it names.</param>
    /// <param name="now">The monotonic time.</param>
    /// <returns>The permit with which it is to be given again; null where it is to be carried out.</returns>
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
