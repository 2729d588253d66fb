using AkkaHa.Core.Model;

namespace AkkaHa.Core.Decisions;

/// <summary>
/// Decides whether an issuer's clock may date a certificate. One that is dated by a wrong clock is invalid once the
/// clock is right, and locks its node out.
/// </summary>
internal static class ClockAgreement
{
    /// <summary>Well below the hour by which certificates are backdated. Mere drift must not let them expire.</summary>
    public static readonly TimeSpan Tolerance = TimeSpan.FromMinutes(5);

    /// <summary>Why the issuer must wait; null if most of the nodes that have answered agree with it.</summary>
    /// <param name="ahead">How far each one's clock is ahead of the issuer's; null for a node of 0.5.0.</param>
    /// <param name="nodes">How many nodes were asked, including the issuer's own.</param>
    public static string? Refusal(IReadOnlyDictionary<NodeName, TimeSpan?> ahead, int nodes)
    {
        if (ahead.Count == 1 && nodes > 1)
            return "no other node answers, so the issuer's clock cannot be checked. See: akkaha status";
        var others = ahead.Where(node => node.Value?.Duration() > Tolerance).Select(node => node.Key).Order().ToList();
        return others.Count == 0 || others.Count < ahead.Values.Count(skew => skew?.Duration() <= Tolerance)
            ? null
            : $"the issuer's clock differs from that of {string.Join(", ", others)} by more than "
                + FormattableString.Invariant($"{Tolerance.TotalMinutes} minutes. Check each with: timedatectl");
    }
}
