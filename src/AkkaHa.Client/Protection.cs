using System.Text.Json.Serialization;

namespace AkkaHa.Client;

/// <summary>Where a running guest would restart if its node failed.</summary>
/// <param name="Id">The guest.</param>
/// <param name="Target">The node; null if it cannot fail over.</param>
/// <param name="Problem">Why it cannot; otherwise empty.</param>
public sealed record GuestProtection(string Id, string? Target, string Problem)
{
    /// <summary>The expendable guests that would be shut down for it. Omitted if there are none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? Displaces { get; init; }
}

/// <summary>An item of the checklists of <c>akkaha doctor</c>.</summary>
/// <param name="Name">What a cluster should have.</param>
/// <param name="Required">Whether high availability depends on it.</param>
/// <param name="Problem">Why this cluster does not have it; null if it does.</param>
/// <param name="Remedy">What to run or configure.</param>
public sealed record ChecklistItem(string Name, bool Required, string? Problem, string Remedy);
