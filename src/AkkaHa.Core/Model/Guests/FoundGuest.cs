using System.Collections.Immutable;

namespace AkkaHa.Core.Model;

/// <summary>A guest that runs on a node and that HA does not care for.</summary>
/// <param name="Name">What its hypervisor calls it.</param>
/// <param name="Definition">What it is, as far as its hypervisor tells.</param>
public sealed record FoundGuest(string Name, ResourceDefinition Definition)
{
    /// <summary>Whether its name or its resource tells the id in the definition; else that one means nothing.</summary>
    public bool HasId { get; init; }

    /// <summary>Whether its hypervisor tells only a part of what it is.</summary>
    public bool IsPartial { get; init; }

    /// <summary>Whether it is defined and does not run.</summary>
    public bool IsOff { get; init; }

    /// <summary>What adding it changes on its platform, one sentence each.</summary>
    public ImmutableList<string> Changes { get; init; } = [];

    /// <summary>What it has now and would not have any more after its next start, a few words each.</summary>
    public ImmutableList<string> Losses { get; init; } = [];

    /// <summary>Why it cannot be taken over as it is, and what to do about it, as sentences; null where it can.</summary>
    public string? Obstacle { get; init; }

    /// <summary>The id that a hypervisor's name for a guest speaks of: <c>vm-100</c>, or <c>100</c> alone.</summary>
    public static ResourceId? IdOf(string name) => ResourceId.TryParse(name.Replace('-', ':'), out var id) || ResourceId.TryParse("vm:" + name, out id) ? id : null;
}

/// <summary>The steps in which a hypervisor lets go of a guest that HA takes over. The guest runs on all the while.</summary>
public enum HandOverStep
{
    /// <summary>Before HA has it: its hypervisor must not start it by itself any more.</summary>
    Hold,

    /// <summary>The cluster has committed it.</summary>
    Take,

    /// <summary>HA was refused it: what <see cref="Hold"/> has changed is put back.</summary>
    GiveBack,
}

/// <summary>How a step of a guest's handing over has ended.</summary>
/// <param name="Problem">Why it failed, as a sentence; null if it did not.</param>
/// <param name="WasAutomatic">Whether its hypervisor would have started it by itself.</param>
public sealed record HandOverOutcome(string? Problem, bool WasAutomatic = false)
{
    /// <summary>The guest with its complete definition, where its driver owns one.</summary>
    public ResourceDefinition? Guest { get; init; }
}
