using AkkaHa.Core.Log;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.State;

/// <summary>Adds a group, or replaces the one with the same name.</summary>
internal sealed record PutGroup(ResourceGroup Group) : LogCommand
{
    /// <summary>Whether to refuse replacing a different group with the same name.</summary>
    public bool MustBeNew { get; init; }

    /// <summary>Whether to accept a group with no online node.</summary>
    public bool AllowOffline { get; init; }
}

/// <summary>Removes a group that no resource is in.</summary>
/// <param name="Name">The group.</param>
internal sealed record RemoveGroup(GroupName Name) : LogCommand;

/// <summary>Adds an affinity rule. It is refused if a different rule has the same name.</summary>
internal sealed record PutAffinity(AffinityRule Rule) : LogCommand;

/// <summary>Removes an affinity rule.</summary>
/// <param name="Name">The rule.</param>
internal sealed record RemoveAffinity(RuleName Name) : LogCommand;
