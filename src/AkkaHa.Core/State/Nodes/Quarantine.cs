using System.Collections.Immutable;

namespace AkkaHa.Core.State;

/// <summary>Keeps guests off a node that fails repeatedly, until an operator releases it.</summary>
internal static class Quarantine
{
    /// <summary>How many of its losses a node's record keeps.</summary>
    public const int MaxLosses = 16;

    /// <summary>Failures further back than this do not count.</summary>
    public static readonly TimeSpan Window = TimeSpan.FromHours(1);

    /// <summary>Whether another loss now reaches the limit.</summary>
    /// <param name="node">The node.</param>
    /// <param name="now">The CRM's wall clock.</param>
    /// <param name="limit">The failures within <see cref="Window"/> that quarantine it; 0 for never.</param>
    public static bool IsDue(NodeRecord node, DateTimeOffset now, int limit) =>
        limit > 0 && node.Leaving is null && node.Losses.Count(at => now - at < Window) + 1 >= limit;

    /// <summary>Adds a loss, dropping the oldest one if the list is full.</summary>
    internal static ImmutableList<DateTimeOffset> With(ImmutableList<DateTimeOffset> losses, DateTimeOffset at) =>
        losses.Count < MaxLosses ? losses.Add(at) : losses.RemoveAt(0).Add(at);
}
