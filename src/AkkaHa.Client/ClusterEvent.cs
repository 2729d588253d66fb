namespace AkkaHa.Client;

/// <summary>An event for pattern matching. Kinds without a type of their own are instances of this base type.</summary>
/// <param name="Details">The recorded event, with its time, kind and description.</param>
public record ClusterEvent(Event Details)
{
    /// <summary>Gives a recorded event its type.</summary>
    public static ClusterEvent From(Event details) => details.Kind switch
    {
        "node-admitted" => new NodeAdmitted(details.Subject, details),
        "node-left" => new NodeLeft(details.Subject, details),
        "node-lost" => new NodeLost(details.Subject, details),
        "fence-confirmed" => new NodeFenced(details.Subject, details),
        "fence-exhausted" => new FencingFailed(details.Subject, details),
        "crm-active" => new LeaderElected(details.Subject, details),
        "resource-started" => new ResourceStarted(details.Subject, details),
        "resource-released" => new ResourceStopped(details.Subject, details),
        "resource-waiting" => new ResourceWaiting(details.Subject, details),
        "resource-error" => new ResourceFailed(details.Subject, details),
        _ => new ClusterEvent(details),
    };

    /// <summary>A node may run resources.</summary>
    public sealed record NodeAdmitted(string Node, Event Details) : ClusterEvent(Details);

    /// <summary>A node has shut down cleanly.</summary>
    public sealed record NodeLeft(string Node, Event Details) : ClusterEvent(Details);

    /// <summary>A node has failed. Its resources wait until it is fenced.</summary>
    public sealed record NodeLost(string Node, Event Details) : ClusterEvent(Details);

    /// <summary>A lost node is proven to run nothing.</summary>
    public sealed record NodeFenced(string Node, Event Details) : ClusterEvent(Details);

    /// <summary>All fence levels of a node have failed. They are retried.</summary>
    public sealed record FencingFailed(string Node, Event Details) : ClusterEvent(Details);

    /// <summary>A node has taken over as the cluster resource manager.</summary>
    public sealed record LeaderElected(string Node, Event Details) : ClusterEvent(Details);

    /// <summary>A resource is running.</summary>
    public sealed record ResourceStarted(string Id, Event Details) : ClusterEvent(Details);

    /// <summary>A resource no longer runs on its node.</summary>
    public sealed record ResourceStopped(string Id, Event Details) : ClusterEvent(Details);

    /// <summary>A resource should run but cannot be started yet.</summary>
    public sealed record ResourceWaiting(string Id, Event Details) : ClusterEvent(Details);

    /// <summary>A resource is in the error state.</summary>
    public sealed record ResourceFailed(string Id, Event Details) : ClusterEvent(Details);
}
