using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Problems;
using AkkaHa.Core.Model.Protection;
using AkkaHa.Core.State;
using AkkaHa.Core.State.Outages;

namespace AkkaHa.Protocol.Operator;

/// <summary>Asks a node for the cluster status.</summary>
internal sealed record StatusRequest : IOperatorQuery<StatusReply>
{
    /// <summary>The shared instance.</summary>
    public static StatusRequest Instance { get; } = new();
}

/// <summary>A node in the status.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Condition">
/// <c>online</c>, <c>lost</c>, <c>offline</c>, <c>unknown</c> until it has joined, or <c>arbiter</c>.
/// </param>
/// <param name="Boot">The admitted boot, shortened; empty if there is none.</param>
/// <param name="Reason">Why it is not online; empty if it is.</param>
/// <param name="IsMember">Whether it is a member of the cluster now.</param>
/// <param name="IsReachable">Whether the failure detector considers it reachable.</param>
/// <param name="Fence">Its fencing status; empty if there is none.</param>
/// <param name="IsCrm">Whether it runs the active CRM.</param>
internal sealed record NodeStatus(
    NodeName Name, string Condition, string Boot, string Reason, bool IsMember, bool IsReachable, string Fence, bool IsCrm)
{
    /// <summary>The suffix of <see cref="Fence"/> while the node waits for a replacement host.</summary>
    public const string AwaitsMachine = "; its new machine is waited for";

    internal NodeFacts Facts { get; init; }

    internal ZoneName? Zone { get; init; }

    /// <summary>How many guests run there without HA.</summary>
    internal int UnmanagedGuests { get; init; }
}

/// <summary>What a node's texts in the status say, as data.</summary>
[Flags]
internal enum NodeFacts
{
    None = 0,

    /// <summary>Always set: the CLI of 0.5.0 ignores facts that are all unset.</summary>
    Known = 1,
    HasGuests = 2,
    IsLeaving = 4,
    NeedsConfirmation = 8,
    IsFenced = 16,
    AwaitsMachine = 32,
    HasNoFenceDevice = 64,
    HostMayBeOn = 1 << 16,

    /// <summary>Its last admitted boot had one.</summary>
    HasWatchdog = 1 << 17,
    HasProvingWatchdog = 1 << 18,
}

/// <summary>A resource in the status.</summary>
/// <param name="Id">Its id.</param>
/// <param name="Name">The display name.</param>
/// <param name="Requested">The requested state.</param>
/// <param name="Actual">The actual state.</param>
/// <param name="Node">The assigned node; null if there is none.</param>
/// <param name="Reason">Why it is not running, or why it last failed; otherwise empty.</param>
internal sealed record ResourceStatus(
    ResourceId Id, string Name, string Requested, string Actual, NodeName? Node, string Reason)
{
    /// <summary>Why it is not started, the most important first.</summary>
    public ImmutableList<BlockerStatus> Blockers { get; init; } = [];

    /// <summary>Whether it has just been added, and its host has yet to hand it over. It is not down.</summary>
    internal bool IsBeingAdded { get; init; }

    /// <summary>Its brief verdict, if a CRM has given one.</summary>
    internal GuestVerdict? Verdict { get; init; }

    /// <summary>Null only for a guest that is not meant to run.</summary>
    internal GuestVerdict? ShownVerdict =>
        Verdict ?? (Requested == "started" ? new(Id, Node, [new(Reasons.NoVerdict, null)]) : null);

    internal string ShownState => IsBeingAdded ? "adding" : Actual;
}

/// <summary>The cluster status, as seen by one node.</summary>
internal sealed record StatusReply
{
    /// <summary>The node that answers.</summary>
    public required NodeName AnsweredBy { get; init; }

    /// <summary>Whether it comes from this node's cache rather than from an active CRM.</summary>
    public bool IsStale { get; init; }

    /// <summary>Whether a majority of the votes is present.</summary>
    public bool IsQuorate { get; init; }

    /// <summary>The number of votes present.</summary>
    public int Votes { get; init; }

    /// <summary>The number of expected votes.</summary>
    public int ExpectedVotes { get; init; }

    /// <summary>The node of the active CRM; null if unknown.</summary>
    public NodeName? CrmNode { get; init; }

    /// <summary>The epoch of the active CRM.</summary>
    public Epoch Epoch { get; init; }

    /// <summary>The newest committed log index; -1 before genesis.</summary>
    public long CommittedIndex { get; init; } = -1;

    /// <summary>What this node or the CRM is waiting for, as a sentence; empty if nothing.</summary>
    public string WaitsFor { get; init; } = "";

    /// <summary>The driver that runs guests on the answering node.</summary>
    public string Hypervisor { get; init; } = "";

    /// <summary>The nodes.</summary>
    public ImmutableList<NodeStatus> Nodes { get; init; } = [];

    /// <summary>The resources.</summary>
    public ImmutableList<ResourceStatus> Resources { get; init; } = [];

    /// <summary>What needs an operator's attention: violated rules, and whatever HA must leave alone.</summary>
    public ImmutableList<string> Problems { get; init; } = [];

    /// <summary>The newest incidents.</summary>
    public ImmutableList<Incident> Incidents { get; init; } = [];

    /// <summary>The outages in which a guest waits, or whose node is not back.</summary>
    internal ImmutableList<Outage> Outages { get; init; } = [];

    /// <summary>Null before the cluster has formed, and from a CRM that is older than 0.6.0.</summary>
    internal ShutdownPolicy? ShutdownPolicy { get; init; }

    /// <summary>The problems that the states above do not show. Read them through <see cref="ProblemList"/>.</summary>
    internal ImmutableList<Problem> Findings { get; init; } = [];

    internal ImmutableList<TrackedProblem> Tracked { get; init; } = [];

    /// <summary>The mutes in force.</summary>
    internal ImmutableList<Mute> Mutes { get; init; } = [];
}
