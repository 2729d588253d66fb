using AkkaHa.Core.Log;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.State;

/// <summary>
/// Admits a boot, so that it may run guests. This proves all earlier boots of the node dead, lifts a denial of this
/// one, and adds the boot to the may-run of the guests that it reports.
/// </summary>
/// <param name="Report">The node's full report, fresh for this admission.</param>
internal sealed record AdmitBoot(NodeReport Report) : LogCommand
{
    /// <summary>The time, if it replaces an online boot whose end counts against its guests; otherwise null.</summary>
    public DateTimeOffset? BlamesGuestsAt { get; init; }
}

/// <summary>Opens a new daemon session of the admitted boot. The node refuses orders to older ones.</summary>
/// <param name="Report">The session's full report.</param>
internal sealed record OpenSession(NodeReport Report) : LogCommand;

/// <summary>
/// Declares a node's admitted boot lost and denies it. It gets no more leases, and its guests wait for a proof.
/// </summary>
/// <param name="Boot">The boot that is lost.</param>
/// <param name="Reason">The observation, as a sentence.</param>
internal sealed record LoseNode(Boot Boot, string Reason) : LogCommand
{
    /// <summary>When, by the CRM's wall clock.</summary>
    public DateTimeOffset At { get; init; } = DateTimeOffset.UnixEpoch;

    /// <summary>Since when it has been unreachable, on the same clock; null if unknown.</summary>
    public DateTimeOffset? Since { get; init; }

    /// <summary>Its last heartbeat, on the same clock; null if unknown. It only dates the outage.</summary>
    public DateTimeOffset? HeardAt { get; init; }

    /// <summary>Since when its guests count as down; null if unknown.</summary>
    public DateTimeOffset? GoneSince => Since ?? (At > DateTimeOffset.UnixEpoch ? At : null);

    /// <summary>
    /// Whether the time of the failure is unknown, as after a loss of quorum. Its guests then count as long down.
    /// </summary>
    public bool IsUntimed { get; init; }

    /// <summary>Whether a guest may be the cause (<see cref="Resources.Suspicion"/>).</summary>
    public bool BlamesGuests { get; init; }

    /// <summary>Whether it failed so often that it is quarantined.</summary>
    public bool Quarantines { get; init; }

    /// <summary>
    /// Whether this entry also begins the fence, so that a node that is still a member is not readmitted first.
    /// </summary>
    public bool Fences { get; init; }

    /// <summary>
    /// Whether unmonitored guests also wait for this node, since they may have been started there manually. Entries of
    /// earlier versions leave it unset, and keep their old effect.
    /// </summary>
    public bool HoldsStrangers { get; init; }
}

/// <summary>
/// Marks a node to be evacuated and fenced, because a guest with that policy cannot be stopped there.
/// </summary>
/// <param name="Id">The guest's resource.</param>
/// <param name="Session">The session that could not stop it.</param>
/// <param name="Reason">The reason that the node reported.</param>
/// <param name="At">When, by the CRM's wall clock.</param>
internal sealed record CondemnNode(ResourceId Id, Session Session, string Reason, DateTimeOffset At) : LogCommand;

/// <summary>Cancels a <see cref="CondemnNode"/>, because the guest has stopped after all.</summary>
internal sealed record PardonNode(NodeName Node) : LogCommand;

/// <summary>
/// Records a clean leave: the session runs nothing, refuses all further orders and releases its lease. Its guests may
/// then run elsewhere.
/// </summary>
/// <param name="Report">The session's last full report.</param>
internal sealed record LeaveNode(NodeReport Report) : LogCommand
{
    /// <inheritdoc cref="LoseNode.HoldsStrangers" />
    public bool HoldsStrangers { get; init; }

    /// <summary>
    /// When, on the CRM's wall clock. Guests that have been down long enough for a manual start also wait for this
    /// host. Null in entries of earlier versions, after which no guest does.
    /// </summary>
    public DateTimeOffset? At { get; init; }
}

/// <summary>Records that a boot obeys its lease again after a disarming, so that time can prove it dead.</summary>
/// <param name="Session">The session that answered.</param>
/// <param name="ArmedAt">The entry with which it was notified. Earlier disarmings no longer apply.</param>
internal sealed record RearmBoot(Session Session, long ArmedAt) : LogCommand;

/// <summary>Records an incident for operators, once.</summary>
/// <param name="Subject">The node or resource it is about.</param>
/// <param name="Text">What happened and what can be done, as a sentence.</param>
internal sealed record RecordIncident(string Subject, string Text) : LogCommand
{
    /// <summary>The guest for which it sets <see cref="ResourceRecord.HasRunTwice"/>, if any.</summary>
    internal ResourceId? RanTwice { get; init; }

    /// <summary>Whether it only says how to bring a node back, and so ends when that is admitted or replaced.</summary>
    internal bool IsAdvice { get; init; }

    internal static RecordIncident Advice(NodeName node, string text) => new(node.Value, text) { IsAdvice = true };

    internal static RecordIncident OfSecondCopy(ResourceId guest, string text) =>
        new($"{guest}", text) { RanTwice = guest };
}

/// <summary>Starts a fence attempt; no device is asked before this is committed.</summary>
/// <param name="Boot">The lost boot.</param>
internal sealed record StartFence(Boot Boot) : LogCommand;

/// <summary>An operator's approval to fence a lost node, although many nodes were lost at once.</summary>
internal sealed record ApproveFencing(NodeName Node) : LogCommand;

/// <summary>
/// Distrusts a fence device that read a live node as off, or trusts it again after a repair. The log must keep this,
/// because no reading reveals the fault once the host that the device really controls has power again.
/// </summary>
/// <param name="Node">The node that the device should control.</param>
/// <param name="Device">The device's name.</param>
/// <param name="IsBelieved">Whether it is trusted from now on.</param>
/// <param name="Why">The observation, as a sentence.</param>
internal sealed record JudgeDevice(NodeName Node, string Device, bool IsBelieved, string Why) : LogCommand;

/// <summary>Records a proof that a lost boot runs nothing any more; its guests may run elsewhere.</summary>
/// <param name="Proof">The proof; it must name the denial in force.</param>
internal sealed record ProveBoot(Proof Proof) : LogCommand
{
    /// <summary>
    /// Whether there was time to start its guests manually elsewhere. They then start only after every silent host that
    /// may be on has reported them absent, or is proven off.
    /// </summary>
    public bool AsksHosts { get; init; }
}
