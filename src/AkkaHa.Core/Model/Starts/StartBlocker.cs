namespace AkkaHa.Core.Model;

/// <summary>One reason why a guest that should run is not started.</summary>
/// <param name="Kind">The reason.</param>
/// <param name="Guest">The guest.</param>
/// <param name="Host">The host that it concerns, if any.</param>
internal sealed record StartBlocker(BlockerKind Kind, ResourceId Guest, NodeName? Host = null)
{
    /// <summary>Details, such as the name of a writer or the cause of an error.</summary>
    public string Detail { get; init; } = "";

    /// <summary>The time until the start stops waiting for it; null without a deadline.</summary>
    public TimeSpan? TimeLeft { get; init; }

    /// <summary>Whether it only stands for a probe that is due. A healthy cluster clears it within seconds.</summary>
    public bool IsProbeDue => Kind is BlockerKind.AnswerPending or BlockerKind.PowerUnknown or BlockerKind.HostUnprobed;

    /// <summary>Whether it is only the guest's place in the sequence of starts.</summary>
    public bool IsQueued => Kind is BlockerKind.StartOrder or BlockerKind.StartLimit;

    /// <summary>Whether its probe has timed out. The probe is repeated, but the start no longer waits for it.</summary>
    public bool IsExpired => IsProbeDue && TimeLeft <= TimeSpan.Zero;

    /// <summary>The probe whose result can clear it.</summary>
    public BlockerProbe Probe => Kind switch
    {
        BlockerKind.AnswerPending or BlockerKind.AnswerOverdue => BlockerProbe.Search,
        BlockerKind.DiskWriter or BlockerKind.PendingWrites or BlockerKind.PlatformOperation => BlockerProbe.Search,
        BlockerKind.PowerUnknown or BlockerKind.HostMayBeOn or BlockerKind.HostShuttingDown => BlockerProbe.Power,
        BlockerKind.HostUnprobed or BlockerKind.HostWithoutDaemon or BlockerKind.HostNeverJoined =>
            BlockerProbe.Address,
        _ => BlockerProbe.None,
    };

    /// <summary>What the guest waits for.</summary>
    public string Text => Kind switch
    {
        BlockerKind.Disarmed => "the cluster is disarmed",
        BlockerKind.ClusterShutdown => "it stays off until the hosts have returned from the cluster shutdown",
        BlockerKind.RoomPending => $"waits for expendable guests on {Host} to shut down: {Detail}",
        BlockerKind.MigratedAway =>
            $"it was migrated away from {Host} manually, and no node runs it. It may run outside the cluster",
        BlockerKind.FencePending => $"waits for a proof that {Host} is off",
        BlockerKind.NodeAbsent => $"waits for {Host} to rejoin the cluster or be declared lost",
        BlockerKind.AnswerPending or BlockerKind.AnswerOverdue => $"waits for {Host} to report whether it runs there",
        BlockerKind.HostMayBeOn => $"may run on {Host}, whose daemon does not answer and whose host may be on",
        BlockerKind.PowerUnknown => $"waits for a check that {Host} is still off",
        BlockerKind.HostShuttingDown => $"waits until {Host} is off: it is shutting down and still answers",
        BlockerKind.HostUnprobed => $"waits for a check whether {Host} answers on the network",
        BlockerKind.HostWithoutDaemon => $"may run on {Host}, whose host is on and whose daemon does not answer",
        BlockerKind.HostNeverJoined => $"may run on {Host}, whose host is on and whose daemon has never joined",
        BlockerKind.UnmanagedCopy => $"{Host} reports a copy that AkkaHa cannot adopt yet",
        BlockerKind.IncomingCopy => $"waits for a paused copy on {Host} that AkkaHa did not create",
        BlockerKind.DiskWriter => $"{Detail} on {Host} writes one of its disks, or an overlay on one",
        BlockerKind.PendingWrites => $"the kernel of {Host} still holds writes to one of its disks",
        BlockerKind.PlatformOperation => $"waits on {Host} for {Detail}",
        BlockerKind.StartLimit => $"waits for other starts on {Host} to finish",
        BlockerKind.Error or BlockerKind.Frozen or BlockerKind.NodePreparing => Detail,
        BlockerKind.NoNode or BlockerKind.StartOrder => Detail,
        BlockerKind.BorrowedDisk => Host is null ? $"{Detail}, which comes first" : $"{Detail} on {Host}",
        BlockerKind.UnseenOverlay => $"its newest data may be in {Detail}, an unrecorded overlay on one of its disks",
        _ => throw new InvariantViolation($"{Guest} has a blocker of the unknown kind {Kind}"),
    };

    /// <summary>What an operator can do; null where the cluster clears it without help.</summary>
    public string? Remedy => Kind switch
    {
        BlockerKind.Disarmed => "akkaha arm",
        BlockerKind.ClusterShutdown => "to start it now: akkaha cluster shutdown --cancel",
        BlockerKind.Error => $"fix the cause, then: akkaha clear {Guest}",
        BlockerKind.MigratedAway =>
            $"if it does: akkaha remove {Guest}; if it is off or back on a node: akkaha clear {Guest}",
        BlockerKind.Frozen => $"to start it elsewhere: akkaha thaw {Guest}",
        BlockerKind.FencePending => "if this lasts: akkaha fence status",
        BlockerKind.AnswerOverdue => $"fix the hypervisor there, or power it off: akkaha fence off {Host}",
        BlockerKind.HostMayBeOn =>
            $"start that daemon, or make sure that {Host} has no power: akkaha fence confirm {Host} --i-know-it-is-off",
        BlockerKind.HostWithoutDaemon => $"start that daemon, or power {Host} off",
        BlockerKind.HostNeverJoined => $"start that daemon, power {Host} off, or remove it from akkaha.nodes",
        BlockerKind.UnmanagedCopy => "if this lasts, stop that copy with the hypervisor's tools",
        BlockerKind.IncomingCopy => "if nobody is migrating it, kill that copy: its memory may be older than its disks",
        BlockerKind.DiskWriter => "detach the disk there, or stop that writer",
        BlockerKind.BorrowedDisk => "detach the disk from one of them, or stop that guest",
        BlockerKind.UnseenOverlay =>
            "merge it with 'qemu-img commit' unless you want to discard it, then move it to another directory",
        BlockerKind.PendingWrites => $"restore its access to the storage, or power it off: akkaha fence off {Host}",
        BlockerKind.PlatformOperation => "it starts when that has ended",
        BlockerKind.NoNode =>
            $"see akkaha explain {Guest}; to start it anyway: akkaha relocate {Guest} NODE --force",
        _ => null,
    };

    /// <summary>The text with the remedy. A text that was recorded or composed elsewhere is left as it is.</summary>
    public string Describe() => Remedy is { } remedy && Text != Detail ? $"{Text}; {remedy}" : Text;
}
