namespace AkkaHa.Core.State;

/// <summary>
/// The result of applying an entry. An entry that an earlier one has made obsolete is refused on every node alike, and
/// changes nothing.
/// </summary>
/// <param name="State">The state after the entry.</param>
/// <param name="Refusal">Why the entry was refused; null if it was applied.</param>
internal readonly record struct Applied(ClusterState State, string? Refusal = null)
{
    /// <summary>Wraps the state after an accepted entry.</summary>
    public static implicit operator Applied(ClusterState state) => new(state);
}
