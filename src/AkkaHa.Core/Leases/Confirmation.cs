using System.Collections.Immutable;
using System.Globalization;
using AkkaHa.Core.Membership;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Leases;

/// <summary>
/// An operator's confirmation that a lost node is off, checked against the voters' grants. A boot that may hold a lease
/// was alive a moment ago, so the operator may mean another host.
/// </summary>
internal sealed record Confirmation(BoundCase Case, string By, Configuration Configuration, Epoch Epoch)
{
    private static readonly TimeSpan _timeout = TimeSpan.FromSeconds(1);

    private ImmutableSortedDictionary<NodeName, BoundAnswer> Answers { get; init; } =
        ImmutableSortedDictionary<NodeName, BoundAnswer>.Empty;

    private TimeSpan AskedAt { get; init; }

    /// <inheritdoc cref="Proof.IsForced" />
    public bool IsForced { get; init; }

    /// <summary>Creates the confirmation for a lost node. <see cref="Refusal"/> must have returned null.</summary>
    public static Confirmation Of(ClusterState committed, NodeName name, string by, Epoch epoch, TimeSpan now)
    {
        var node = committed.Nodes[name];
        var lost = new BoundCase(node.Admitted!.Value, node.ProvableIndex!.Value, node.Terms);
        return new Confirmation(lost, by, committed.Configuration!, epoch) { AskedAt = now };
    }

    public BoundQuestion Question => new(Case.Boot, Case.DenialIndex, Configuration.Version, Epoch);

    /// <summary>Why the node cannot be confirmed as off; null if it can, or is already proven off.</summary>
    public static string? Refusal(ClusterState committed, NodeName name, BootId boot) =>
        !committed.Nodes.TryGetValue(name, out var node) || node.Admitted is not { } admitted
            ? committed.NoSuchHost(name)
        : node.Condition == NodeCondition.Online && !committed.IsArmed
            ? $"{name}: cannot confirm a node as off while the cluster is disarmed. Run 'akkaha arm' first."
        : node.Condition == NodeCondition.Online
            ? $"{name}: it is online. Only a lost node can be confirmed as off. If it has just lost power, "
                + "try again in a moment."
        : admitted.Id != boot
            ? $"{name}: it has rebooted in the meantime (boot {admitted.Id}, not {boot}). "
                + "Check 'akkaha status' and the machine again."
        : null;

    public static bool IsNeedless(ClusterState committed, NodeName name) =>
        committed.Nodes[name] is { Condition: NodeCondition.Offline, HostMayBeOn: false };

    /// <summary>
    /// The reply to a confirmation that a later one replaces. The later one wins, because an operator who retries after
    /// a broken connection is waiting for its answer.
    /// </summary>
    public const string Superseded = "another operator is confirming this node; check 'akkaha status'";

    /// <summary>
    /// Whether the node's fence devices and host are checked first, since operators can confuse hosts. An operator who
    /// forces the confirmation has checked twice.
    /// </summary>
    public static bool NeedsDeviceCheck(ClusterState committed, NodeName name, BootId boot, bool isForced) =>
        !isForced && Refusal(committed, name, boot) is null && !IsNeedless(committed, name);

    /// <summary>The reply to an operator whom a device or the host contradicts.</summary>
    public static string Contradicted(NodeName node, string objection) =>
        $"{objection} Check on the machine itself that {node} is powered off. "
        + "If it is, repeat the command with --force.";

    /// <summary>A slower fence device counts as broken, which is the case that a confirmation is for.</summary>
    public static TimeSpan DeviceTimeout { get; } = TimeSpan.FromSeconds(2);

    /// <summary>Whether a voter reports that the boot may hold a lease.</summary>
    public bool IsContradicted => LeaseLeft > TimeSpan.Zero;

    /// <summary>Whether a majority reports that its leases have expired, and no voter contradicts that.</summary>
    public bool IsAccepted => !IsContradicted
        && Configuration.IsMajority(Answers.Values.Where(a => a.LeaseLeft == TimeSpan.Zero).Select(a => a.From.Node));

    public bool IsAnswered => Configuration.Voters.Keys.All(Answers.ContainsKey);

    /// <summary>Whether no further answer can change the result.</summary>
    public bool IsSettled => IsContradicted || IsAnswered;

    /// <summary>Whether the voters have timed out, so that the confirmation is refused.</summary>
    public bool IsLate(TimeSpan now) => now - AskedAt > _timeout;

    /// <summary>
    /// The proof for the log. It asks the hosts, since the operator may have started a guest manually.
    /// </summary>
    public ProveBoot Command =>
        new(new Proof(Case.Boot, ProofKind.Operator, $"the word of {By}", Case.DenialIndex) { IsForced = IsForced })
        {
            AsksHosts = true,
        };

    public string RefusalReason => IsContradicted
        ? string.Create(
            CultureInfo.InvariantCulture,
            $"{Case.Boot.Node}: it may have renewed its lease a moment ago. Make sure that the right machine is "
            + $"powered off, and try again in {Math.Ceiling(LeaseLeft.TotalSeconds):0} s.")
        : $"{Case.Boot.Node}: too few voters can confirm that it holds no lease ({DescribeAnswers()}); "
            + "try again in a moment.";

    private TimeSpan LeaseLeft => Answers.Values.Select(a => a.LeaseLeft ?? TimeSpan.Zero).DefaultIfEmpty().Max();

    /// <summary>Records a voter's answer, replacing any earlier one.</summary>
    public Confirmation WithAnswer(BoundAnswer answer) =>
        answer.Question == Question && answer.From.VotesIn(Configuration)
            ? this with { Answers = Answers.SetItem(answer.From.Node, answer) }
            : this;

    private string DescribeAnswers()
    {
        var reasons = Answers.Values.Where(a => a.LeaseLeft is null).Select(a => a.Reason).OfType<string>().ToList();
        return FormattableString.Invariant($"{Answers.Count} of {Configuration.Voters.Count} answered")
            + (reasons.Count > 0 ? $": {string.Join("; ", reasons)}" : "");
    }
}
