using System.Collections.Immutable;
using System.Globalization;
using AkkaHa.Core.Membership;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Leases;

/// <summary>
/// An operator's word that a lost node is off, held against what the voters know: a boot that may hold a lease was alive a moment ago, and the
/// person may mean another machine.
/// </summary>
/// <param name="Case">The boot, with the denial that the proof will name.</param>
/// <param name="By">Who says it.</param>
/// <param name="Configuration">The newest configuration in the CRM's log.</param>
/// <param name="Epoch">The CRM's epoch.</param>
internal sealed record Confirmation(BoundCase Case, string By, Configuration Configuration, Epoch Epoch)
{
    private static readonly TimeSpan _patience = TimeSpan.FromSeconds(1);

    private ImmutableSortedDictionary<NodeName, BoundAnswer> Answers { get; init; } = ImmutableSortedDictionary<NodeName, BoundAnswer>.Empty;

    private TimeSpan AskedAt { get; init; }

    /// <inheritdoc cref="Proof.IsForced" />
    public bool IsForced { get; init; }

    /// <summary>The word about a node that is lost, by a committed state in which nothing speaks against it (<see cref="Refusal"/>).</summary>
    public static Confirmation Of(ClusterState committed, NodeName name, string by, Epoch epoch, TimeSpan now)
    {
        var node = committed.Nodes[name];
        return new Confirmation(new BoundCase(node.Admitted!.Value, node.ProvableIndex!.Value, node.Terms), by, committed.Configuration!, epoch) { AskedAt = now };
    }

    /// <summary>What to ask every voter.</summary>
    public BoundQuestion Question => new(Case.Boot, Case.DenialIndex, Configuration.Version, Epoch);

    /// <summary>Why the word cannot be about this node, by the committed state; null where it can, or where the node is proven off already.</summary>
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

    /// <summary>Whether the node is proven off already, so that the word changes nothing.</summary>
    public static bool IsNeedless(ClusterState committed, NodeName name) => committed.Nodes[name] is { Condition: NodeCondition.Offline, HostMayBeOn: false };

    /// <summary>The later word about a node counts, for who repeats it after a broken connection waits for the answer. This is told to whoever gave the earlier one.</summary>
    public const string IsRepeated = "another operator is confirming this node; check 'akkaha status'";

    /// <summary>Whether the node's fence devices and its host are asked before the word is taken: people confuse machines. Who insists has looked twice.</summary>
    public static bool IsHeldAgainstDevices(ClusterState committed, NodeName name, BootId boot, bool isForced) =>
        !isForced && Refusal(committed, name, boot) is null && !IsNeedless(committed, name);

    /// <summary>What an operator is told whom a device or the host contradicts.</summary>
    public static string Contradicted(NodeName node, string objection) =>
        $"{objection} Check on the machine itself that {node} is powered off. "
        + "If it is, repeat the command with --force.";

    /// <summary>How long a fence device may take. One that does not answer in time is as good as broken, which is what the word is for.</summary>
    public static TimeSpan DevicePatience { get; } = TimeSpan.FromSeconds(2);

    /// <summary>What the node's fence devices say to the word: a single one that reads power speaks against it.</summary>
    /// <param name="answers">Whether each device that has answered reads power, and its words.</param>
    /// <param name="devices">How many were asked.</param>
    /// <returns>Whether no further answer can change it, and the words of a device that reads power.</returns>
    public static (bool IsSettled, string? Objection) Hold(IReadOnlyCollection<(bool IsOn, string Words)> answers, int devices) =>
        answers.FirstOrDefault(a => a.IsOn).Words is { } on ? (true, on) : (answers.Count == devices, null);

    /// <summary>Whether a voter says that the boot may hold a lease.</summary>
    public bool IsContradicted => LeaseLeft > TimeSpan.Zero;

    /// <summary>Whether a majority says that no lease of theirs can last, and nobody says otherwise.</summary>
    public bool IsBelieved => !IsContradicted
        && Configuration.IsMajority(Answers.Values.Where(a => a.LeaseLeft == TimeSpan.Zero).Select(a => a.From.Node));

    /// <summary>Whether every voter has answered: waiting longer brings nothing new.</summary>
    public bool IsAnswered => Configuration.Voters.Keys.All(Answers.ContainsKey);

    /// <summary>Whether no further answer can change what becomes of it.</summary>
    public bool IsSettled => IsContradicted || IsAnswered;

    /// <summary>Whether the voters have had their time: who gave the word is told that it does not count.</summary>
    public bool IsLate(TimeSpan now) => now - AskedAt > _patience;

    /// <summary>The proof for the log. The person who gives it may have started a guest by hand before.</summary>
    public ProveBoot Command => new(new Proof(Case.Boot, ProofKind.Operator, $"the word of {By}", Case.DenialIndex) { IsForced = IsForced }) { AsksHosts = true };

    /// <summary>Why the word is not taken, as a sentence.</summary>
    public string Doubt => IsContradicted
        ? string.Create(
            CultureInfo.InvariantCulture,
            $"{Case.Boot.Node}: it may have renewed its lease a moment ago. Make sure that the right machine is "
            + $"powered off, and try again in {Math.Ceiling(LeaseLeft.TotalSeconds):0} s.")
        : $"{Case.Boot.Node}: too few voters can confirm that it holds no lease ({Ignorance()}); "
            + "try again in a moment.";

    private TimeSpan LeaseLeft => Answers.Values.Select(a => a.LeaseLeft ?? TimeSpan.Zero).DefaultIfEmpty().Max();

    /// <summary>A voter answered; its newest answer counts.</summary>
    public Confirmation Hear(BoundAnswer answer) =>
        answer.Question == Question && answer.From.VotesIn(Configuration) ? this with { Answers = Answers.SetItem(answer.From.Node, answer) } : this;

    private string Ignorance()
    {
        var reasons = Answers.Values.Where(a => a.LeaseLeft is null).Select(a => a.Reason).OfType<string>().ToList();
        return FormattableString.Invariant($"{Answers.Count} of {Configuration.Voters.Count} answered") + (reasons.Count > 0 ? $": {string.Join("; ", reasons)}" : "");
    }
}
