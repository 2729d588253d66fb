namespace AkkaHa.Client;

/// <summary>Something that keeps a guest from serving or from failing over, or soon will.</summary>
/// <param name="Kind">For example <c>guest-paused</c>. Later versions add kinds.</param>
/// <param name="Severity"><c>info</c>, <c>warning</c> or <c>critical</c>.</param>
/// <param name="Scope"><c>cluster</c>, <c>node</c>, <c>guest</c>, <c>storage</c> or <c>device</c>.</param>
/// <param name="Subject">The name or id of what has the problem.</param>
/// <param name="Node">The node on which it occurs, if any.</param>
/// <param name="Since">When it was first seen; null for its first seconds.</param>
/// <param name="Text">A description for people. Its wording may change.</param>
/// <param name="Remedy">A command that helps, with a comment; empty if the text says all.</param>
/// <param name="MutedUntil">When its mute ends; null if it has none.</param>
public sealed record ClusterProblem(
    string Kind, string Severity, string Scope, string Subject, string? Node, DateTimeOffset? Since, string Text,
    string Remedy, DateTimeOffset? MutedUntil);

/// <summary>Silences a known problem for a time.</summary>
/// <param name="Kind">The kind of problem.</param>
/// <param name="Seconds">How long; 0 ends the mute.</param>
/// <param name="Subject">Its subject; null for all.</param>
public sealed record ProblemMute(string Kind, int Seconds, string? Subject = null);
