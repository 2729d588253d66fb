using System.Text.Json.Serialization;

namespace AkkaHa.Client;

/// <summary>Whether and where a guest would restart if its node failed.</summary>
/// <param name="Id">The guest.</param>
/// <param name="Target">The node; null if it cannot fail over.</param>
/// <param name="Problem">Why it is not protected; otherwise empty.</param>
public sealed record GuestProtection(string Id, string? Target, string Problem)
{
    /// <summary>The expendable guests that would be shut down for it. Omitted if there are none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? Displaces { get; init; }

    /// <summary>The zone of its host. Omitted if it has none, as are the other properties about the zone.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Zone { get; init; }

    /// <summary>What <c>state</c> is for the loss of that whole zone, if the shared storage survives it.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? ZoneState { get; init; }

    /// <summary>Why it would not come back after that loss; otherwise empty.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? ZoneProblem { get; init; }

    /// <summary>protected, unprotected, or unknown if evidence is missing or too old.</summary>
    public string? State { get; init; }

    /// <summary>The reason of the answer that gives <c>problem</c> or <c>notCovered</c>, if any.</summary>
    public string? Reason { get; init; }

    /// <summary>The failure after which a protected guest would not come back by itself, if any.</summary>
    public string? NotCovered { get; init; }

    /// <summary>The age of the oldest evidence; null if there is none.</summary>
    public double? EvidenceAgeSeconds { get; init; }

    /// <summary>The answer to each question. Omitted in the status.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<ProtectionAnswer>? Answers { get; init; }
}

/// <summary>The answer to one of the questions that decide whether a guest is protected.</summary>
/// <param name="Question">managed, quorum, fencing, standby, start, room or identity.</param>
/// <param name="State">protected, unknown or unprotected.</param>
/// <param name="Reason">For example <c>watchdog-only</c>. Later versions add reasons.</param>
/// <param name="Text">A description for people. Its wording may change.</param>
/// <param name="AgeSeconds">The age of its evidence; null if there is none.</param>
public sealed record ProtectionAnswer(string Question, string State, string Reason, string Text, double? AgeSeconds);

/// <summary>An item of the checklists of <c>akkaha doctor</c>.</summary>
/// <param name="Name">What a cluster should have.</param>
/// <param name="Required">Whether high availability depends on it.</param>
/// <param name="Problem">Why this cluster does not have it; null if it does.</param>
/// <param name="Remedy">What to run or configure.</param>
public sealed record ChecklistItem(string Name, bool Required, string? Problem, string Remedy);
