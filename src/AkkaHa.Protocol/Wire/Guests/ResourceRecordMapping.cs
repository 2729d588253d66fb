using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Core.State.Resources;

namespace AkkaHa.Protocol.Wire.Guests;

internal static class ResourceRecordMapping
{
    public static ResourceRecordPb ToWire(this ResourceRecord resource)
    {
        var wire = new ResourceRecordPb
        {
            Definition = resource.Definition.ToWire(),
            Requested = (int)resource.Requested,
            Actual = (int)resource.Actual,
            Owner = resource.Owner?.ToWire(),
            Token = resource.Token.ToWire(),
            FailedStarts = resource.FailedStarts,
            EarlyEnds = resource.EarlyEnds,
            Removed = resource.Removed,
            UnheardSince = resource.UnheardSince,
            Data = DataMapping.Write(resource.Data),
            LastNode = resource.LastNode?.Value ?? "",
            Migration = resource.Migration?.ToWire(),
            StartedAs = resource.StartedAs?.ToWire(),
            PreferredNode = resource.PreferredNode?.Value ?? "",
            ReturnTo = resource.ReturnTo?.Value ?? "",
            FailedMoves = resource.FailedMoves,
            FailedTarget = resource.FailedTarget?.Value ?? "",
            Split = resource.IsSplit,
            RanTwice = resource.HasRunTwice,
            ChangedIndex = resource.ChangedIndex,
            Relocations = resource.Relocations,
            Retries = resource.Retries,
            Elsewhere = resource.IsElsewhere,
            AskedTwice = resource.IsAskedTwice,
            MayHaveMoved = resource.MayHaveMoved,
            MovedByHand = resource.IsMovedByHand,
            AwaitsEveryAnswer = resource.AwaitsEveryAnswer,
            NewlyWanted = resource.IsNewlyWanted,
            StartPermit = resource.HasStartPermit,
            SavedMemory = resource.HasSavedMemory,
            ForcedOn = resource.ForcedOn?.Value ?? "",
            Suspicion = resource.Suspicion is { } suspicion ? Write(suspicion) : null,
            StartInDoubt = resource.IsStartInDoubt,
        };
        wire.MayRun.AddRange(resource.MayRun.Select(b => b.ToWire()));
        wire.AwaitedHosts.AddRange(resource.AwaitedHosts.Select(b => b.ToWire()));
        wire.Borrowers.AddRange(resource.Borrowers.Select(id => id.ToString()));
        wire.Unheard.AddRange(resource.Unheard.Select(b => b.ToWire()));
        wire.FailedNodes.AddRange(resource.FailedNodes.Select(n => n.Value));
        if (resource.Reason is not null)
            wire.Reason = resource.Reason;
        if (resource.RequestEnd is { } end)
        {
            wire.RequestUntilTicks = end.Until.UtcTicks;
            wire.RequestThen = (int)end.Then;
        }

        if (resource.LostStorage is not null)
            wire.LostStorage = resource.LostStorage;
        if (resource.StopWithin is { } within)
            wire.StopWithinTicks = within.Ticks;
        if (resource.FailedAt is { } failed)
            wire.FailedAtTicks = failed.UtcTicks;
        if (resource.RetryAt is { } retry)
            wire.RetryAtTicks = retry.UtcTicks;
        if (resource.WaitsSince is { } waits)
            wire.WaitsSinceTicks = waits.UtcTicks;
        if (resource.UnseenSince is { } unseen)
            wire.UnseenSinceTicks = unseen.UtcTicks;
        if (resource.StartedAt is { } started)
            wire.StartedAtTicks = started.UtcTicks;
        if (resource.DisksSeenAt is { } seen)
            wire.DisksSeenAtTicks = seen.UtcTicks;
        wire.BackupFiles.AddRange(resource.BackupFiles);
        if (resource.AwaySince is { } gone)
            wire.AwaySinceTicks = gone.UtcTicks;
        if (resource.UnhealthySince is { } unhealthy)
            wire.UnhealthySinceTicks = unhealthy.UtcTicks;
        if (resource.LastAway is { } away)
            wire.LastAwayTicks = away.Ticks;
        return wire;
    }

    public static ResourceRecord FromWire(this ResourceRecordPb wire) => new(
        wire.Definition.FromWire(), ModelMapping.Enum<RequestedState>(wire.Requested), ModelMapping.Enum<ActualState>(wire.Actual))
    {
        Owner = wire.Owner?.FromWire(),
        Token = wire.Token.FromWire(),
        MayRun = [.. wire.MayRun.Select(b => b.FromWire())],
        Unheard = [.. wire.Unheard.Select(b => b.FromWire())],
        UnheardSince = wire.UnheardSince,
        Data = DataMapping.Read(wire.Data),
        LastNode = ModelMapping.NodeOrNull(wire.LastNode),
        Migration = wire.Migration?.FromWire(),
        StartedAs = wire.StartedAs?.FromWire(),
        PreferredNode = ModelMapping.NodeOrNull(wire.PreferredNode),
        ReturnTo = ModelMapping.NodeOrNull(wire.ReturnTo),
        FailedMoves = wire.FailedMoves,
        FailedTarget = ModelMapping.NodeOrNull(wire.FailedTarget),
        IsSplit = wire.Split,
        HasRunTwice = wire.RanTwice,
        ChangedIndex = wire.ChangedIndex,
        RequestEnd = wire.HasRequestUntilTicks
            ? new RequestEnd(TimeMapping.Time(wire.RequestUntilTicks), ModelMapping.Enum<RequestedState>(wire.RequestThen))
            : null,
        StopWithin = TimeMapping.Duration(wire.HasStopWithinTicks, wire.StopWithinTicks),
        FailedStarts = wire.FailedStarts,
        EarlyEnds = wire.EarlyEnds,
        Relocations = wire.Relocations,
        FailedNodes = [.. wire.FailedNodes.Select(ModelMapping.Node)],
        FailedAt = TimeMapping.Time(wire.HasFailedAtTicks, wire.FailedAtTicks),
        Retries = wire.Retries,
        RetryAt = TimeMapping.Time(wire.HasRetryAtTicks, wire.RetryAtTicks),
        WaitsSince = TimeMapping.Time(wire.HasWaitsSinceTicks, wire.WaitsSinceTicks),
        StartedAt = TimeMapping.Time(wire.HasStartedAtTicks, wire.StartedAtTicks),
        UnseenSince = TimeMapping.Time(wire.HasUnseenSinceTicks, wire.UnseenSinceTicks),
        AwaySince = TimeMapping.Time(wire.HasAwaySinceTicks, wire.AwaySinceTicks),
        UnhealthySince = TimeMapping.Time(wire.HasUnhealthySinceTicks, wire.UnhealthySinceTicks),
        LastAway = TimeMapping.Duration(wire.HasLastAwayTicks, wire.LastAwayTicks),
        Reason = wire.HasReason ? wire.Reason : null,
        Removed = wire.Removed,
        IsElsewhere = wire.Elsewhere,
        IsAskedTwice = wire.AskedTwice,
        MayHaveMoved = wire.MayHaveMoved,
        IsMovedByHand = wire.MovedByHand,
        AwaitsEveryAnswer = wire.AwaitsEveryAnswer,
        IsNewlyWanted = wire.NewlyWanted,
        HasStartPermit = wire.StartPermit,
        HasSavedMemory = wire.SavedMemory,
        ForcedOn = wire.ForcedOn == "" ? null : ModelMapping.Node(wire.ForcedOn),
        Suspicion = wire.Suspicion is { } suspicion ? Read(suspicion) : null,
        DisksSeenAt = TimeMapping.Time(wire.HasDisksSeenAtTicks, wire.DisksSeenAtTicks),
        BackupFiles = [.. wire.BackupFiles],
        AwaitedHosts = [.. wire.AwaitedHosts.Select(b => b.FromWire())],
        Borrowers = [.. wire.Borrowers.Select(ResourceId.Parse)],
        IsStartInDoubt = wire.StartInDoubt,
        LostStorage = wire.HasLostStorage ? wire.LostStorage : null,
    };

    private static SuspicionPb Write(Suspicion suspicion)
    {
        var wire = new SuspicionPb { AwaitsProof = suspicion.AwaitsProof, Pauses = suspicion.Pauses };
        wire.Hosts.AddRange(suspicion.Hosts.Select(host => host.Value));
        if (suspicion.RecoveredAt is { } at)
            wire.RecoveredAtTicks = at.UtcTicks;
        return wire;
    }

    private static Suspicion Read(SuspicionPb wire) => new([.. wire.Hosts.Select(ModelMapping.Node)])
    {
        RecoveredAt = TimeMapping.Time(wire.HasRecoveredAtTicks, wire.RecoveredAtTicks),
        AwaitsProof = wire.AwaitsProof,
        Pauses = wire.Pauses,
    };
}
