namespace AkkaHa.Core.Model.Problems;

/// <summary>An alert that a node has yet to deliver through one channel.</summary>
/// <param name="Node">The node.</param>
/// <param name="Channel">The channel, by the name of its setting.</param>
/// <param name="At">When the event happened.</param>
/// <param name="Kind">The kind of event.</param>
/// <param name="Subject">The node or resource it is about.</param>
/// <param name="Text">What happened.</param>
/// <param name="Key">What it has in common with the alert that ends it, or that it ends.</param>
/// <param name="Severity">How urgent it is.</param>
internal sealed record OwedAlert(
    NodeName Node, string Channel, DateTimeOffset At, string Kind, string Subject, string Text, string Key,
    Severity Severity)
{
    public static string KeyOf(string kind, string subject) => $"{kind}/{subject}";
}
