using System.Collections.Immutable;

namespace AkkaHa.Core.Model;

/// <summary>A guest on a node that HA does not manage.</summary>
/// <param name="Name">Its name in the hypervisor.</param>
/// <param name="Definition">Its definition, as far as the hypervisor reports it.</param>
public sealed record FoundGuest(string Name, ResourceDefinition Definition)
{
    /// <summary>Whether the definition's id comes from its name or resource; if not, it is meaningless.</summary>
    public bool HasId { get; init; }

    /// <summary>Whether the hypervisor reports only part of its definition.</summary>
    public bool IsPartial { get; init; }

    /// <summary>Whether it is defined but not running.</summary>
    public bool IsOff { get; init; }

    /// <summary>What adding it changes on its platform, one sentence each.</summary>
    public ImmutableList<string> Changes { get; init; } = [];

    /// <summary>What it would lose at its next start, one phrase each.</summary>
    public ImmutableList<string> Losses { get; init; } = [];

    /// <summary>Why it cannot be adopted as it is, with the remedy; null if it can.</summary>
    public string? Obstacle { get; init; }

    /// <summary>Why automatic protection leaves it alone, as a sentence; null if it does not.</summary>
    internal string? Exemption { get; init; }

    /// <summary>Whether the <see cref="Exemption"/> is meant to end with the installation of its system.</summary>
    internal bool IsInstaller { get; init; }

    /// <summary>Whether it is that managed guest. A node lists a guest until it has heard of its adoption.</summary>
    internal bool IsSameAs(ResourceDefinition managed) =>
        managed.Uuid == Definition.Uuid && managed.Name == Definition.Name
        && (Definition.Driver is not { IsShared: true } || managed.Id == Definition.Id);

    /// <summary>The id in a hypervisor's guest name, such as <c>vm-100</c> or <c>100</c>.</summary>
    public static ResourceId? IdOf(string name) =>
        ResourceId.TryParse(name.Replace('-', ':'), out var id) || ResourceId.TryParse("vm:" + name, out id)
            ? id
            : null;
}

/// <summary>The steps in which a hypervisor releases a guest that HA adopts. The guest keeps running.</summary>
public enum HandOverStep
{
    /// <summary>Before the commit: disables the hypervisor's autostart of the guest.</summary>
    Hold,

    /// <summary>The cluster has committed the adoption.</summary>
    Take,

    /// <summary>The adoption was refused: undoes <see cref="Hold"/>.</summary>
    GiveBack,
}

/// <summary>The result of one step of an adoption.</summary>
/// <param name="Problem">Why it failed, as a sentence; null if it did not.</param>
/// <param name="WasAutomatic">Whether autostart was enabled in the hypervisor.</param>
public sealed record HandOverOutcome(string? Problem, bool WasAutomatic = false)
{
    /// <summary>The guest with its complete definition, where its driver owns one.</summary>
    public ResourceDefinition? Guest { get; init; }
}
