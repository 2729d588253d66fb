using AkkaHa.Core.Log;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Core.State.Credentials;
using AkkaHa.Core.State.Maintenance;
using AkkaHa.Core.State.MayRun;
using AkkaHa.Core.State.Nodes;
using AkkaHa.Core.State.Outages;
using AkkaHa.Core.State.Resources;
using AkkaHa.Protocol.Wire.Guests;
using AkkaHa.Protocol.Wire.Nodes;
using AkkaHa.Protocol.Wire.Operator;

namespace AkkaHa.Protocol.Wire.StateLog;

internal static class CommandMapping
{
    public static LogEntryPb ToWire(this LogEntry entry) =>
        new() { Index = entry.Index, Epoch = entry.Epoch.ToWire(), Command = entry.Command.ToWire() };

    public static LogEntry FromWire(this LogEntryPb wire) => new(wire.Index, wire.Epoch.FromWire(), wire.Command.FromWire());

    public static LogCommandPb ToWire(this LogCommand command)
    {
        var wire = Write(command);
        if (command.ProposedAt is { } at)
            wire.ProposedTicks = at.UtcTicks;
        return wire;
    }

    public static LogCommand FromWire(this LogCommandPb? wire) => wire is { HasProposedTicks: true }
        ? Read(wire) with { ProposedAt = TimeMapping.Time(wire.ProposedTicks) }
        : Read(wire);

    private static LogCommandPb Write(LogCommand command) => command switch
    {
        NoOp => new LogCommandPb { NoOp = new NoOpPb() },
        RaiseFeatureLevel c => new LogCommandPb { NoOp = new NoOpPb(), FeatureLevel = (int)c.Level },
        AcknowledgeGuard c => GuardMapping.Write(c),
        MarkRestore c => new LogCommandPb { MarkRestore = new MarkRestorePb { VoidsOrders = c.VoidsOrders, Disarms = c.Disarms } },
        Genesis c => new LogCommandPb
        {
            Genesis = new GenesisPb
            {
                ClusterId = c.ClusterId.ToWire(),
                Voters = { c.Voters.Values.Select(ModelMapping.ToWire) },
            },
        },
        SetConfiguration c => new LogCommandPb
        {
            SetConfiguration = new SetConfigurationPb
            {
                Generation = c.Generation,
                Voters = { c.Voters.Values.Select(ModelMapping.ToWire) },
                Dead = { c.Dead.Select(node => node.Value) },
                VoidsOrders = c.VoidsOrders,
                Disarms = c.Disarms,
            },
        },
        AdmitBoot c => new LogCommandPb { AdmitBoot = ToWire(c) },
        OpenSession c => new LogCommandPb { OpenSession = new OpenSessionPb { Report = c.Report.ToWire() } },
        LoseNode c => new LogCommandPb { LoseNode = ToWire(c) },
        StartFence c => new LogCommandPb { StartFence = new StartFencePb { Boot = c.Boot.ToWire() } },
        ProveBoot c => new LogCommandPb
        {
            ProveBoot = new ProveBootPb
            {
                Boot = c.Proof.Boot.ToWire(),
                Kind = (int)c.Proof.Kind,
                By = c.Proof.By,
                DenialIndex = c.Proof.DenialIndex,
                AsksHosts = c.AsksHosts,
                Forced = c.Proof.IsForced,
            },
        },
        LeaveNode c => new LogCommandPb { LeaveNode = ToWire(c) },
        JudgeDevice c => new LogCommandPb
        {
            JudgeDevice = new JudgeDevicePb
            {
                Node = c.Node.Value,
                Device = c.Device,
                Believed = c.IsBelieved,
                Why = c.Why,
            },
        },
        ApproveFencing c => new LogCommandPb { ApproveFencing = new ApproveFencingPb { Node = c.Node.Value } },
        SwitchPower c => new LogCommandPb { SwitchPower = ToWire(c) },
        NoticePower c => new LogCommandPb
        {
            NoticePower = new NoticePowerPb { Node = c.Node.Value, Device = c.Device, AsOf = c.AsOf },
        },
        EndPower c => new LogCommandPb
        {
            EndPower = new EndPowerPb { Node = c.Node.Value, OrderIndex = c.OrderIndex, Result = c.Result },
        },
        CondemnNode c => new LogCommandPb
        {
            CondemnNode = new CondemnNodePb
            {
                Id = c.Id.ToString(),
                Session = c.Session.ToWire(),
                Reason = c.Reason,
                AtTicks = c.At.UtcTicks,
            },
        },
        PardonNode c => new LogCommandPb { PardonNode = new PardonNodePb { Node = c.Node.Value } },
        RearmBoot c => new LogCommandPb { RearmBoot = new RearmBootPb { Session = c.Session.ToWire(), ArmedAt = c.ArmedAt } },
        SetFreezeTerms c => FreezeMapping.Command(c),
        ConfirmStorageFence c => StorageFenceMapping.Command(c),
        CommitConfig c => new LogCommandPb { CommitConfig = ConfigMapping.Write(c) },
        AddNode c => new LogCommandPb { AddNode = ConfigMapping.Write(c) },
        CredentialCommand c => new LogCommandPb { Credentials = CredentialMapping.Write(c) },
        RemoveNode c => new LogCommandPb { RemoveNode = new RemoveNodePb { Node = c.Node.Value } },
        RecordIncident c => new LogCommandPb { RecordIncident = ToWire(c) },
        AddResource c => new LogCommandPb { AddResource = ResourceCommandMapping.ToWire(c) },
        RemoveResource c =>
            new LogCommandPb { RemoveResource = new() { Id = $"{c.Id}", Purge = c.Purge, OptsOut = c.OptsOut } },
        SetRequested c => new LogCommandPb { SetRequested = ResourceCommandMapping.ToWire(c) },
        SetResource c => new LogCommandPb { SetResource = ResourceCommandMapping.ToWire(c) },
        PlaceStart c => new LogCommandPb
        {
            PlaceStart = new PlaceStartPb { Id = c.Id.ToString(), Session = c.Session.ToWire(), Why = c.Why },
        },
        ConfirmHealthy c => new LogCommandPb { ConfirmStart = ResourceCommandMapping.ToWire(c) },
        ConfirmStart c => new LogCommandPb { ConfirmStart = ResourceCommandMapping.ToWire(c) },
        StopDaemon c => new LogCommandPb
        {
            StopDaemon = new()
            {
                Node = c.Node.Value,
                Session = c.Session?.ToWire(),
                Others = { c.Others.Select(boot => boot.ToWire()) },
            },
        },
        DismissRolling => new LogCommandPb { DismissRolling = new() },
        RestartResource c => new LogCommandPb { RestartResource = new() { Id = $"{c.Id}" } },
        WithdrawStop c => new LogCommandPb { WithdrawStop = new() { Id = $"{c.Id}" } },
        OrderStop c =>
            new LogCommandPb { OrderStop = new() { Id = $"{c.Id}", Again = c.IsAgain, YieldsTo = $"{c.YieldsTo}" } },
        ReleaseGuest c => new LogCommandPb { ReleaseGuest = ResourceCommandMapping.ToWire(c) },
        ReleaseUnheard c => new LogCommandPb { ReleaseUnheard = ResourceCommandMapping.ToWire(c) },
        AdoptGuest c => new LogCommandPb
        {
            AdoptGuest = new AdoptGuestPb { Id = c.Id.ToString(), Session = c.Session.ToWire(), Token = c.Token.ToWire() },
        },
        ParkResource c => new LogCommandPb
        {
            ParkResource = new() { Id = c.Id.ToString(), Reason = c.Reason, RetryAtTicks = c.RetryAt?.UtcTicks ?? 0 },
        },
        StartOnNode c => new LogCommandPb
        {
            StartOnNode = new() { Id = c.Id.ToString(), Node = c.Node.Value, Accepts = c.Accepts },
        },
        RetryError c => new LogCommandPb { RetryError = new RetryErrorPb { Id = c.Id.ToString(), DueTicks = c.Due.UtcTicks } },
        EndRequest c => new LogCommandPb { EndRequest = new EndRequestPb { Id = c.Id.ToString(), UntilTicks = c.Until.UtcTicks } },
        BeginWait c => new LogCommandPb { BeginWait = new BeginWaitPb { Id = c.Id.ToString(), AtTicks = c.At.UtcTicks } },
        MarkPausedSource c => new LogCommandPb
        {
            MarkPausedSource = new MarkPausedSourcePb
            {
                Id = c.Id.ToString(),
                Session = c.Session.ToWire(),
                Paused = c.IsPaused,
            },
        },
        NoteDeparture c => new LogCommandPb
        {
            NoteDeparture = new NoteDeparturePb { Id = c.Id.ToString(), Session = c.Session.ToWire() },
        },
        NoteCopy c => new LogCommandPb
        {
            NoteCopy = new NoteCopyPb
            {
                Id = c.Id.ToString(),
                Session = c.Session.ToWire(),
                Permit = c.IsPermit,
                AwaitsRun = c.AwaitsRun,
            },
        },
        EnableExemptions => new LogCommandPb { EnableExemptions = new EnableExemptionsPb() },
        SetNfsClients c => new LogCommandPb { SetNfsClients = NfsMapping.Write(c) },
        SetCephIdentities c => new LogCommandPb { SetCephIdentities = BootFactMapping.Write(c) },
        SetEventLogMark c => new LogCommandPb { SetEventLogMark = BootFactMapping.Write(c) },
        SetNfsFailure c => new LogCommandPb { SetNfsFailure = NfsMapping.Write(c) },
        BeginShutdown c => new LogCommandPb { BeginShutdown = ShutdownMapping.Write(c) },
        EndShutdown c => new LogCommandPb { EndShutdown = new() { Cancelled = c.IsCancelled } },
        NoteFollowed c => new LogCommandPb { NoteFollowed = new() { Followed = FollowedMapping.Write(c.Followed) } },
        SetOptions c => new LogCommandPb { SetOptions = OptionsMapping.WriteChange(c) },
        NoteAlert c => new LogCommandPb { NoteAlert = new() { Outage = c.Outage, Stage = (int)c.Stage } },
        SetZones c => new LogCommandPb { SetZones = c.Zones.ToWire() },
        MuteProblems c => new LogCommandPb { MuteProblems = ProblemMapping.Write(c) },
        NoteDiskWriter c => new LogCommandPb
        {
            NoteDiskWriter = new NoteDiskWriterPb { Id = c.Id.ToString(), Session = c.Session.ToWire() },
        },
        NoteBorrower c => new LogCommandPb
        {
            NoteBorrower = new NoteBorrowerPb { Id = c.Id.ToString(), Borrower = c.Borrower.ToString() },
        },
        NoteDisks c => new LogCommandPb { NoteDisks = DiskNoteMapping.Write(c) },
        NoteSavedMemory c => new LogCommandPb { NoteSavedMemory = new() { Id = c.Id.ToString(), Saved = c.IsSaved } },
        NoteData c => new LogCommandPb { NoteData = new() { Id = c.Id.ToString(), Data = DataMapping.Write(c.Data) } },
        SeekGuest c => new LogCommandPb { SeekGuest = new SeekGuestPb { Id = c.Id.ToString(), AsksAwaited = c.AsksAwaited } },
        ClearError c => new LogCommandPb { ClearError = new ClearErrorPb { Id = c.Id.ToString() } },
        PutGroup c => RuleMapping.ToWire(c),
        RemoveGroup c => new LogCommandPb { RemoveGroup = new RemoveGroupPb { Name = c.Name.Value } },
        PutAffinity c => new LogCommandPb { PutAffinity = new PutAffinityPb { Rule = c.Rule.ToWire() } },
        RemoveAffinity c => new LogCommandPb { RemoveAffinity = new RemoveAffinityPb { Name = c.Name.Value } },
        MoveResource c => new LogCommandPb
        {
            MoveResource = new MoveResourcePb
            {
                Id = c.Id.ToString(),
                Target = c.Target.Value,
                Kind = (int)c.Kind,
                Why = c.Why,
                Evacuation = c.IsEvacuation,
                Forced = c.IsForced,
                LiveOnly = c.IsLiveOnly,
            },
        },
        HandOver c => new LogCommandPb { HandOver = new HandOverPb { Id = c.Id.ToString() } },
        AbortMigration c => new LogCommandPb
        {
            AbortMigration = new AbortMigrationPb
            {
                Id = c.Id.ToString(),
                SourceAnswer = c.SourceAnswer.ToWire(),
                Reason = c.Reason,
            },
        },
        _ => MaintenanceMapping.ToWire(command) ?? StorageMapping.ToWire(command) ?? DrillMapping.ToWire(command)
            ?? RehearsalMapping.WriteCommand(command)
            ?? throw new InvariantViolation($"the log command {command.GetType().Name} has no wire form"),
    };

    private static LogCommand Read(LogCommandPb? wire) => wire?.CommandCase switch
    {
        LogCommandPb.CommandOneofCase.NoOp when wire.AcknowledgeGuard is { } guard => GuardMapping.Read(guard),
        LogCommandPb.CommandOneofCase.NoOp when wire.FeatureLevel > 0 =>
            new RaiseFeatureLevel((FeatureLevel)wire.FeatureLevel),
        LogCommandPb.CommandOneofCase.NoOp => new NoOp(),
        LogCommandPb.CommandOneofCase.MarkRestore =>
            new MarkRestore { VoidsOrders = wire.MarkRestore.VoidsOrders, Disarms = wire.MarkRestore.Disarms },
        LogCommandPb.CommandOneofCase.Genesis =>
            new Genesis(ModelMapping.Uuid(wire.Genesis.ClusterId), wire.Genesis.Voters.FromWire()),
        LogCommandPb.CommandOneofCase.SetConfiguration => new SetConfiguration(
            wire.SetConfiguration.Generation, wire.SetConfiguration.Voters.FromWire())
        {
            Dead = [.. wire.SetConfiguration.Dead.Select(ModelMapping.Node)],
            VoidsOrders = wire.SetConfiguration.VoidsOrders,
            Disarms = wire.SetConfiguration.Disarms,
        },
        LogCommandPb.CommandOneofCase.AdmitBoot => new AdmitBoot(wire.AdmitBoot.Report.FromWire())
        {
            BlamesGuestsAt =
                TimeMapping.Time(wire.AdmitBoot.HasBlamesGuestsAtTicks, wire.AdmitBoot.BlamesGuestsAtTicks),
        },
        LogCommandPb.CommandOneofCase.OpenSession => new OpenSession(wire.OpenSession.Report.FromWire()),
        LogCommandPb.CommandOneofCase.LoseNode => new LoseNode(wire.LoseNode.Boot.FromWire(), wire.LoseNode.Reason)
        {
            At = TimeMapping.Time(wire.LoseNode.AtTicks),
            Quarantines = wire.LoseNode.Quarantines,
            BlamesGuests = wire.LoseNode.BlamesGuests,
            Fences = wire.LoseNode.Fences,
            HoldsStrangers = wire.LoseNode.HoldsStrangers,
            IsUntimed = wire.LoseNode.Untimed,
            HeardAt = TimeMapping.Time(wire.LoseNode.HeardTicks != 0, wire.LoseNode.HeardTicks),
            Since = TimeMapping.Time(wire.LoseNode.HasSinceTicks, wire.LoseNode.SinceTicks),
        },
        LogCommandPb.CommandOneofCase.NoteAlert =>
            new NoteAlert(wire.NoteAlert.Outage, ModelMapping.Enum<OutageStage>(wire.NoteAlert.Stage)),
        LogCommandPb.CommandOneofCase.StartFence => new StartFence(wire.StartFence.Boot.FromWire()),
        LogCommandPb.CommandOneofCase.ProveBoot => new ProveBoot(
            new Proof(
                wire.ProveBoot.Boot.FromWire(),
                ModelMapping.Enum<ProofKind>(wire.ProveBoot.Kind),
                wire.ProveBoot.By,
                wire.ProveBoot.DenialIndex)
            {
                IsForced = wire.ProveBoot.Forced,
            })
        { AsksHosts = wire.ProveBoot.AsksHosts },
        LogCommandPb.CommandOneofCase.LeaveNode => new LeaveNode(wire.LeaveNode.Report.FromWire())
        {
            HoldsStrangers = wire.LeaveNode.HoldsStrangers,
            At = TimeMapping.Time(wire.LeaveNode.HasAtTicks, wire.LeaveNode.AtTicks),
        },
        LogCommandPb.CommandOneofCase.JudgeDevice => new JudgeDevice(
            ModelMapping.Node(wire.JudgeDevice.Node), wire.JudgeDevice.Device, wire.JudgeDevice.Believed, wire.JudgeDevice.Why),
        LogCommandPb.CommandOneofCase.ApproveFencing => new ApproveFencing(ModelMapping.Node(wire.ApproveFencing.Node)),
        LogCommandPb.CommandOneofCase.SwitchPower => new SwitchPower(
            ModelMapping.Node(wire.SwitchPower.Node), wire.SwitchPower.On, wire.SwitchPower.Why)
        {
            At = TimeMapping.Time(wire.SwitchPower.HasAtTicks, wire.SwitchPower.AtTicks),
        },
        LogCommandPb.CommandOneofCase.NoticePower =>
            new NoticePower(ModelMapping.Node(wire.NoticePower.Node), wire.NoticePower.Device, wire.NoticePower.AsOf),
        LogCommandPb.CommandOneofCase.EndPower =>
            new EndPower(ModelMapping.Node(wire.EndPower.Node), wire.EndPower.OrderIndex, wire.EndPower.Result),
        LogCommandPb.CommandOneofCase.CondemnNode => new CondemnNode(
            ResourceId.Parse(wire.CondemnNode.Id),
            wire.CondemnNode.Session.FromWire(),
            wire.CondemnNode.Reason,
            TimeMapping.Time(wire.CondemnNode.AtTicks)),
        LogCommandPb.CommandOneofCase.PardonNode => new PardonNode(ModelMapping.Node(wire.PardonNode.Node)),
        LogCommandPb.CommandOneofCase.RearmBoot => new RearmBoot(wire.RearmBoot.Session.FromWire(), wire.RearmBoot.ArmedAt),
        LogCommandPb.CommandOneofCase.SetFreezeTerms => wire.SetFreezeTerms.FromWire(),
        LogCommandPb.CommandOneofCase.ConfirmStorageFence => wire.ConfirmStorageFence.FromWire(),
        LogCommandPb.CommandOneofCase.CommitConfig => ConfigMapping.Read(wire.CommitConfig),
        LogCommandPb.CommandOneofCase.AddNode => ConfigMapping.Read(wire.AddNode),
        LogCommandPb.CommandOneofCase.Credentials => CredentialMapping.Read(wire.Credentials),
        LogCommandPb.CommandOneofCase.RemoveNode => new RemoveNode(ModelMapping.Node(wire.RemoveNode.Node)),
        LogCommandPb.CommandOneofCase.RecordIncident => FromWire(wire.RecordIncident),
        LogCommandPb.CommandOneofCase.AddResource => ResourceCommandMapping.FromWire(wire.AddResource),
        LogCommandPb.CommandOneofCase.RemoveResource => new RemoveResource(ResourceId.Parse(wire.RemoveResource.Id))
        {
            Purge = wire.RemoveResource.Purge,
            OptsOut = wire.RemoveResource.OptsOut,
        },
        LogCommandPb.CommandOneofCase.SetRequested => ResourceCommandMapping.FromWire(wire.SetRequested),
        LogCommandPb.CommandOneofCase.SetResource => ResourceCommandMapping.FromWire(wire.SetResource),
        LogCommandPb.CommandOneofCase.PlaceStart => new PlaceStart(
            ResourceId.Parse(wire.PlaceStart.Id), wire.PlaceStart.Session.FromWire(), wire.PlaceStart.Why),
        LogCommandPb.CommandOneofCase.ConfirmStart => ResourceCommandMapping.FromWire(wire.ConfirmStart),
        LogCommandPb.CommandOneofCase.DismissRolling => new DismissRolling(),
        LogCommandPb.CommandOneofCase.StopDaemon =>
            new StopDaemon(ModelMapping.Node(wire.StopDaemon.Node), wire.StopDaemon.Session?.FromWire())
            {
                Others = [.. wire.StopDaemon.Others.Select(boot => boot.FromWire())],
            },
        LogCommandPb.CommandOneofCase.RestartResource => new RestartResource(ResourceId.Parse(wire.RestartResource.Id)),
        LogCommandPb.CommandOneofCase.WithdrawStop => new WithdrawStop(ResourceId.Parse(wire.WithdrawStop.Id)),
        LogCommandPb.CommandOneofCase.OrderStop => new OrderStop(ResourceId.Parse(wire.OrderStop.Id))
        {
            IsAgain = wire.OrderStop.Again,
            YieldsTo = wire.OrderStop.YieldsTo is { Length: > 0 } other ? ResourceId.Parse(other) : null,
        },
        LogCommandPb.CommandOneofCase.ReleaseGuest => ResourceCommandMapping.FromWire(wire.ReleaseGuest),
        LogCommandPb.CommandOneofCase.ReleaseUnheard => ResourceCommandMapping.FromWire(wire.ReleaseUnheard),
        LogCommandPb.CommandOneofCase.AdoptGuest => new AdoptGuest(
            ResourceId.Parse(wire.AdoptGuest.Id), wire.AdoptGuest.Session.FromWire(), wire.AdoptGuest.Token.FromWire()),
        LogCommandPb.CommandOneofCase.ParkResource =>
            new ParkResource(ResourceId.Parse(wire.ParkResource.Id), wire.ParkResource.Reason)
            {
                RetryAt = TimeMapping.Time(wire.ParkResource.RetryAtTicks != 0, wire.ParkResource.RetryAtTicks),
            },
        LogCommandPb.CommandOneofCase.StartOnNode => new StartOnNode(
            ResourceId.Parse(wire.StartOnNode.Id), ModelMapping.Node(wire.StartOnNode.Node), wire.StartOnNode.Accepts),
        LogCommandPb.CommandOneofCase.RetryError =>
            new RetryError(ResourceId.Parse(wire.RetryError.Id), TimeMapping.Time(wire.RetryError.DueTicks)),
        LogCommandPb.CommandOneofCase.EndRequest =>
            new EndRequest(ResourceId.Parse(wire.EndRequest.Id), TimeMapping.Time(wire.EndRequest.UntilTicks)),
        LogCommandPb.CommandOneofCase.MarkPausedSource => new MarkPausedSource(
            ResourceId.Parse(wire.MarkPausedSource.Id), wire.MarkPausedSource.Session.FromWire(), wire.MarkPausedSource.Paused),
        LogCommandPb.CommandOneofCase.NoteDeparture =>
            new NoteDeparture(ResourceId.Parse(wire.NoteDeparture.Id), wire.NoteDeparture.Session.FromWire()),
        LogCommandPb.CommandOneofCase.NoteCopy =>
            new NoteCopy(ResourceId.Parse(wire.NoteCopy.Id), wire.NoteCopy.Session.FromWire())
            {
                IsPermit = wire.NoteCopy.Permit,
                AwaitsRun = wire.NoteCopy.AwaitsRun,
            },
        LogCommandPb.CommandOneofCase.EnableExemptions => new EnableExemptions(),
        LogCommandPb.CommandOneofCase.SetNfsClients => NfsMapping.Read(wire.SetNfsClients),
        LogCommandPb.CommandOneofCase.SetCephIdentities => BootFactMapping.Read(wire.SetCephIdentities),
        LogCommandPb.CommandOneofCase.SetEventLogMark => BootFactMapping.Read(wire.SetEventLogMark),
        LogCommandPb.CommandOneofCase.SetNfsFailure => NfsMapping.Read(wire.SetNfsFailure),
        LogCommandPb.CommandOneofCase.BeginShutdown => ShutdownMapping.Read(wire.BeginShutdown)!,
        LogCommandPb.CommandOneofCase.EndShutdown => new EndShutdown(wire.EndShutdown.Cancelled),
        LogCommandPb.CommandOneofCase.NoteFollowed =>
            new NoteFollowed(FollowedMapping.Read(wire.NoteFollowed.Followed)),
        LogCommandPb.CommandOneofCase.SetOptions => OptionsMapping.ReadChange(wire.SetOptions),
        LogCommandPb.CommandOneofCase.SetZones => new SetZones(wire.SetZones.FromWire()),
        LogCommandPb.CommandOneofCase.MuteProblems => ProblemMapping.Read(wire.MuteProblems),
        LogCommandPb.CommandOneofCase.NoteData =>
            new NoteData(ResourceId.Parse(wire.NoteData.Id), DataMapping.Read(wire.NoteData.Data)),
        LogCommandPb.CommandOneofCase.NoteDisks => DiskNoteMapping.Read(wire.NoteDisks),
        LogCommandPb.CommandOneofCase.NoteSavedMemory =>
            new NoteSavedMemory(ResourceId.Parse(wire.NoteSavedMemory.Id), wire.NoteSavedMemory.Saved),
        LogCommandPb.CommandOneofCase.NoteBorrower =>
            new NoteBorrower(ResourceId.Parse(wire.NoteBorrower.Id), ResourceId.Parse(wire.NoteBorrower.Borrower)),
        LogCommandPb.CommandOneofCase.NoteDiskWriter =>
            new NoteDiskWriter(ResourceId.Parse(wire.NoteDiskWriter.Id), wire.NoteDiskWriter.Session.FromWire()),
        LogCommandPb.CommandOneofCase.SeekGuest =>
            new SeekGuest(ResourceId.Parse(wire.SeekGuest.Id)) { AsksAwaited = wire.SeekGuest.AsksAwaited },
        LogCommandPb.CommandOneofCase.BeginWait =>
            new BeginWait(ResourceId.Parse(wire.BeginWait.Id), TimeMapping.Time(wire.BeginWait.AtTicks)),
        LogCommandPb.CommandOneofCase.ClearError => new ClearError(ResourceId.Parse(wire.ClearError.Id)),
        LogCommandPb.CommandOneofCase.PutGroup => RuleMapping.FromWire(wire.PutGroup),
        LogCommandPb.CommandOneofCase.RemoveGroup => new RemoveGroup(new GroupName(wire.RemoveGroup.Name)),
        LogCommandPb.CommandOneofCase.PutAffinity => new PutAffinity(wire.PutAffinity.Rule.FromWire()),
        LogCommandPb.CommandOneofCase.RemoveAffinity => new RemoveAffinity(new RuleName(wire.RemoveAffinity.Name)),
        LogCommandPb.CommandOneofCase.MoveResource => new MoveResource(
            ResourceId.Parse(wire.MoveResource.Id),
            ModelMapping.Node(wire.MoveResource.Target),
            ModelMapping.Enum<MoveKind>(wire.MoveResource.Kind),
            wire.MoveResource.Why)
        {
            IsEvacuation = wire.MoveResource.Evacuation,
            IsForced = wire.MoveResource.Forced,
            IsLiveOnly = wire.MoveResource.LiveOnly,
        },
        LogCommandPb.CommandOneofCase.HandOver => new HandOver(ResourceId.Parse(wire.HandOver.Id)),
        LogCommandPb.CommandOneofCase.AbortMigration => new AbortMigration(
            ResourceId.Parse(wire.AbortMigration.Id), wire.AbortMigration.SourceAnswer.FromWire(), wire.AbortMigration.Reason),
        _ => MaintenanceMapping.FromWire(wire) ?? StorageMapping.FromWire(wire) ?? DrillMapping.FromWire(wire)
            ?? RehearsalMapping.ReadCommand(wire)
            ?? throw ModelMapping.Missing("command, or it is of a newer version"),
    };

    private static SwitchPowerPb ToWire(SwitchPower command)
    {
        var wire = new SwitchPowerPb { Node = command.Node.Value, On = command.On, Why = command.Why };
        if (command.At is { } at)
            wire.AtTicks = at.UtcTicks;
        return wire;
    }

    private static RecordIncidentPb ToWire(RecordIncident command)
    {
        var wire = new RecordIncidentPb { Subject = command.Subject, Text = command.Text, IsAdvice = command.IsAdvice };
        if (command.RanTwice is { } guest)
            wire.RanTwice = guest.ToString();
        return wire;
    }

    private static RecordIncident FromWire(RecordIncidentPb wire) => new(wire.Subject, wire.Text)
    {
        RanTwice = wire.HasRanTwice ? ResourceId.Parse(wire.RanTwice) : null,
        IsAdvice = wire.IsAdvice,
    };

    private static LeaveNodePb ToWire(LeaveNode command)
    {
        var wire = new LeaveNodePb { Report = command.Report.ToWire(), HoldsStrangers = command.HoldsStrangers };
        if (command.At is { } at)
            wire.AtTicks = at.UtcTicks;
        return wire;
    }

    private static AdmitBootPb ToWire(AdmitBoot command)
    {
        var wire = new AdmitBootPb { Report = command.Report.ToWire() };
        if (command.BlamesGuestsAt is { } at)
            wire.BlamesGuestsAtTicks = at.UtcTicks;
        return wire;
    }

    private static LoseNodePb ToWire(LoseNode command)
    {
        var wire = new LoseNodePb
        {
            Boot = command.Boot.ToWire(),
            Reason = command.Reason,
            AtTicks = command.At.UtcTicks,
            Quarantines = command.Quarantines,
            BlamesGuests = command.BlamesGuests,
            Fences = command.Fences,
            HoldsStrangers = command.HoldsStrangers,
            Untimed = command.IsUntimed,
            HeardTicks = command.HeardAt?.UtcTicks ?? 0,
        };
        if (command.Since is { } since)
            wire.SinceTicks = since.UtcTicks;
        return wire;
    }
}
