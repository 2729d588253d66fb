using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Problems;

namespace AkkaHa.Devices.Events;

/// <summary>A stored event.</summary>
/// <param name="Sequence">Grows by one with every event of the node.</param>
/// <param name="At">Wall-clock time.</param>
/// <param name="Kind">What kind of event.</param>
/// <param name="Subject">The node or resource it is about.</param>
/// <param name="Text">What happened.</param>
/// <param name="Epoch">The CRM's epoch, if a CRM reported it.</param>
/// <param name="By">Who caused it; empty if nobody in particular did.</param>
internal sealed record StoredEvent(
    long Sequence, DateTimeOffset At, string Kind, string Subject, string Text, Epoch Epoch, string By)
{
    /// <summary>Of a copy: the node that recorded it.</summary>
    public NodeName Origin { get; init; }

    /// <summary>Of an alert: the cluster's name.</summary>
    public string Cluster { get; init; } = "";

    /// <summary>Of an alert: what it has in common with the alert that ends it, or that it ends.</summary>
    public string Key { get; init; } = OwedAlert.KeyOf(Kind, Subject);

    /// <summary>Of an alert: how urgent it is.</summary>
    public Severity Severity { get; init; }

    public static StoredEvent Of(OwedAlert alert) =>
        new(0, alert.At, alert.Kind, alert.Subject, alert.Text, default, "")
        {
            Key = alert.Key,
            Severity = alert.Severity,
        };
}

/// <summary>Keeps a node's events across daemon restarts.</summary>
internal interface IEventStore
{
    /// <summary>Whether damage may have cost the newest events, whose numbers must not be used again.</summary>
    bool HasLostEvents => false;

    /// <summary>The newest events, oldest first.</summary>
    Task<IReadOnlyList<StoredEvent>> NewestAsync(int limit);

    /// <summary>The first events after a sequence number, oldest first.</summary>
    Task<IReadOnlyList<StoredEvent>> AfterAsync(long sequence, int limit);

    /// <summary>Appends events, and deletes the oldest ones beyond the retention.</summary>
    Task AppendAsync(IReadOnlyList<StoredEvent> events);

    /// <summary>The copies of other nodes' events, in the order of their arrival.</summary>
    Task<IReadOnlyList<StoredEvent>> CopiesAsync();

    /// <summary>Appends copies, and keeps only the newest.</summary>
    Task AppendCopiesAsync(IReadOnlyList<StoredEvent> copies, int kept);
}
