using AkkaHa.Cli.Assess.Hosts;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Protection;
using AkkaHa.Core.State;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Cli.Assess.Managers;

/// <summary>A kind of cluster that can be assessed.</summary>
internal interface IPresentManager
{
    /// <summary>Its name in the JSON output, such as <c>proxmox</c>.</summary>
    string Kind { get; }

    /// <summary>Completes "3 hosts and 9 guests under ...".</summary>
    string Title { get; }

    /// <summary>
    /// Runs on each host, and changes nothing. Returns the texts that the rules need, by any names; null if the host
    /// does not have this manager. They may hold secrets, and are never printed.
    /// </summary>
    Task<Dictionary<string, string>?> ReadAsync(IToolRunner tools);

    /// <summary>All hosts of the cluster, as one of them knows them.</summary>
    IEnumerable<Member> Members(HostSurvey host);

    IManagerRules RulesFor(AssessedCluster cluster);
}

/// <summary>A host of the cluster, and the name or address at which SSH reaches it.</summary>
internal sealed record Member(NodeName Name, string Address);

/// <summary>What a manager would do in one cluster, by its own rules and timeouts. Pure.</summary>
internal interface IManagerRules
{
    /// <summary>What is wrong beyond the outcomes of single guests, and what cannot be known by reading.</summary>
    IEnumerable<Remark> Remarks { get; }

    /// <summary>Whether a machine that runs no guests has a vote, so that AkkaHa could have an arbiter there.</summary>
    bool HasArbiter { get; }

    /// <summary>The command with which AkkaHa would take over.</summary>
    string WayIn { get; }

    /// <summary>One outcome for each of <see cref="Failure.Guests"/>.</summary>
    IEnumerable<Outcome> If(Failure failure);

    /// <summary>Adds the groups and affinity rules that AkkaHa would take over, for its own verdict.</summary>
    ClusterState WithRules(ClusterState state) => state;
}

/// <summary>What would become of a guest whose host has failed.</summary>
internal sealed record Outcome(AssessedGuest Guest)
{
    public static Reason NotManaged { get; } =
        new("not-managed", Question.Managed, ProtectionState.Unprotected, "no manager restarts it");

    /// <summary>Where it would run again; null if nowhere. With an objection, it would run there at a risk.</summary>
    public NodeName? Target { get; init; }

    /// <summary>From the failure until its start begins; null if it is not known, or depends on a person.</summary>
    public TimeSpan? After { get; init; }

    /// <summary>Why it would not come back as it was, with what to type; null if it would.</summary>
    public Answer? Objection { get; init; }

    /// <param name="guest">The guest.</param>
    /// <param name="reason">Decides the state: <c>Unknown</c> or <c>Unprotected</c>.</param>
    /// <param name="text">The cause and the remedy. Guests with the same text share a line of the output.</param>
    public static Outcome Down(AssessedGuest guest, Reason reason, string text) =>
        new(guest) { Objection = new(reason, null, text) };
}

internal enum RemarkKind
{
    /// <summary>It cannot be known by reading. This does not change the exit code.</summary>
    Unknown,
    Warning,
    Critical,
}

/// <summary>A finding about the cluster or a host.</summary>
/// <param name="Kind">Its severity.</param>
/// <param name="Name">A lasting name for programs, such as <c>one-link</c>.</param>
/// <param name="Text">Sentences: the cause, and what to type.</param>
internal sealed record Remark(RemarkKind Kind, string Name, string Text);
