using System.Collections.Immutable;
using AkkaHa.Core.Decisions;
using AkkaHa.Core.Decisions.Drills;
using AkkaHa.Core.Decisions.Failures;
using AkkaHa.Core.Decisions.Guard;
using AkkaHa.Core.Decisions.Maintenance;
using AkkaHa.Core.Decisions.Storages;
using AkkaHa.Core.Leases;
using AkkaHa.Core.Log;
using AkkaHa.Core.Membership;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Disks;
using AkkaHa.Core.Model.Guests;
using AkkaHa.Core.Model.Problems;
using AkkaHa.Core.Model.Starts;
using AkkaHa.Core.State;
using AkkaHa.Core.State.Maintenance;
using AkkaHa.Core.State.MayRun;
using AkkaHa.Core.State.Nodes;
using AkkaHa.Core.State.Resources;
using AkkaHa.Protocol.Downing;
using AkkaHa.Protocol.Fencing;
using AkkaHa.Protocol.Formation;
using AkkaHa.Protocol.Lrm;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Protocol.Tests;

/// <summary>At least one message of every type that has a wire form, with every field set.</summary>
internal static class Samples
{
    private static readonly NodeName _pve1 = new("pve1");
    private static readonly NodeName _pve2 = new("pve2");
    private static readonly Peer _peer = new(_pve1, 77);
    private static readonly Electorate _electorate = new(new ConfigurationVersion(2, 11), [_pve1, _pve2]);
    private static readonly Boot _boot = new(_pve1, new BootId("4c1f7d0e-8d3a-4a39-9a7f-0c6b3a3c2b11"));
    private static readonly Session _session = new(_boot, 123_456_789_012);
    private static readonly Epoch _epoch = new(7, _pve1, long.MaxValue);
    private static readonly Token _token = new(_epoch, 42);
    private static readonly ResourceId _vm = ResourceId.Vm(100);
    private static readonly Guid _uuid = new("0f0e0d0c-0b0a-0908-0706-050403020100");

    private static readonly HealthCheck _check = new(HealthKind.Tcp, "10.0.0.5:22")
    {
        Interval = TimeSpan.FromSeconds(11),
        Timeout = TimeSpan.FromSeconds(12),
        Grace = TimeSpan.FromSeconds(13),
        Failures = 14,
        Resets = 15,
        Window = TimeSpan.FromSeconds(16),
    };

    private static readonly ResourceDefinition _definition =
        new(_vm, _uuid, "canary", 512, 2, [new DiskDefinition("nfs", "/mnt/vm/100.raw"), new DiskDefinition("rbd", "pool/100") { Format = DiskFormat.Vmdk, Bus = DiskBus.Sata, Cache = DiskCache.DirectSync, Options = "readonly=on" }])
        {
            Hardware = new GuestHardware
            {
                Nics = [new NicDefinition("vmbr0", "52:54:00:00:00:01") { Model = "e1000", IsUnplugged = true, Options = "bootindex=100" }],
                Firmware = new FirmwareDefinition("/usr/share/OVMF/OVMF_CODE.fd", new DiskDefinition("nfs", "/mnt/vm/100.fd") { Options = "size=540672" }),
                ExtraArguments = ["-device", "virtio-rng-pci"],
                Machine = "pc-i440fx-7.2",
                Cpu = "x86-64-v2",
                Sockets = 2,
                AgentChannel = AgentChannel.SpareSlot,
                ScsiController = "lsi",
                Display = "VGA",
                HasLocalTime = true,
                GenerationId = _uuid,
            },
            MaxRestart = 3,
            MaxRelocate = 4,
            Group = new GroupName("web"),
            Failback = false,
            BootOrder = 2,
            StartDelay = TimeSpan.FromSeconds(3),
            After = [ResourceId.Vm(99)],
            ReadinessTimeout = TimeSpan.FromSeconds(4),
            Rto = TimeSpan.FromSeconds(5),
            Rpo = TimeSpan.FromHours(2),
            StartTimeout = TimeSpan.FromMinutes(20),
            StopTimeout = TimeSpan.FromMinutes(7),
            Priority = -3,
            IsExpendable = true,
            IsExemptFromBalancing = true,
            OnStopFailure = StopFailurePolicy.Fence,
            OnStorageFailure = StorageFailurePolicy.Nothing,
            OnShutdown = GuestShutdownPolicy.Stop,
            Health = _check,
            IsCanary = true,
        };

    private static readonly DateTimeOffset _time = new(2026, 3, 4, 5, 6, 7, 8, TimeSpan.Zero);

    private static readonly ResourceGroup _group =
        new(new GroupName("web"), ImmutableSortedDictionary<NodeName, int>.Empty.Add(_pve1, 2))
        {
            Avoids = true,
            Restricted = true,
            Failback = true,
        };

    private static readonly AffinityRule _rule =
        new(new RuleName("keep-apart"), AffinityKind.Apart, Strict: true, [_vm, ResourceId.Vm(101)]) { ByZone = true };

    private static readonly OwnGuests _found = new(_pve1, [new FoundGuest("web01", _definition) { HasId = true, IsPartial = true, Losses = ["sound"], Obstacle = "It has a TPM" }]);

    private static readonly StorageStatus _storage = new(_pve1, "nfs", "nfs", true)
    {
        IsAvailable = false,
        Latency = TimeSpan.FromMilliseconds(3),
        UsedBytes = 1L << 40,
        TotalBytes = 1L << 41,
        LastError = "it did not answer",
    };

    private static readonly LeaseTerms _terms = new(TimeSpan.FromSeconds(10), TimeSpan.FromSeconds(5), IsArmed: true) { RestartsAt = TimeSpan.FromSeconds(6) };
    private static readonly FreezeTerms _freeze = new(3, true, TimeSpan.FromSeconds(7), [Guid.AllBitsSet])
    {
        HoldLimit = TimeSpan.FromMinutes(15),
        WritesFirst = true,
        Overrun = TimeSpan.FromSeconds(32),
        Spared = [ResourceId.Vm(102)],
    };

    private static readonly NodeReport _report = new(
        _session, "machine-1", 9, 2048,
        new[]
        {
            new GuestReport(_vm, _uuid, GuestState.Incoming, _token) { Address = "tcp:10.0.0.2:49152", IsSeenRunning = true, KnowsNoCopy = true, EndedEarlier = true, HasMovedDisk = true, IsShutDown = true },
            new GuestReport(ResourceId.Vm(6), _uuid, GuestState.Running, _token) { IsHandedOver = true },
            new GuestReport(ResourceId.Vm(5), _uuid, GuestState.Running, _token)
            {
                WasAskedToStop = true,
                Writes = WriteFailure.Persistent,
                ShowsWriteErrors = true,
                StorageContact = StorageContact.CutOff,
            },
            new GuestReport(new ResourceId(ResourceKind.Vm, 8), _uuid, GuestState.Sending, _token)
            {
                SearchedAsOf = 12,
                SearchRound = 13,
                DiskWriter = "vm:9",
                IsWriterPlatform = true,
                Operation = new(OperationKind.Lock, "vm:9") { IsManagedSave = true },
                Overlay = new("/mnt/top.qcow2", DateTimeOffset.UnixEpoch),
                SentPercent = 40,
                IsMovedByHand = true,
            },
            new GuestReport(new ResourceId(ResourceKind.Ct, 7), _uuid, GuestState.Failed, Token.None, "no disk") { Cause = FailureCause.Storage, IsStartingUp = true, Standstill = Standstill.DiskError },
        }.ToImmutableSortedDictionary(g => g.Id, g => g))
    {
        AsOf = 40,
        Terms = _terms,
        Freeze = _freeze,
        IsHolding = true,
        LeaseFreeSince = 39,
        ArmedAt = 38,
        AuditRound = 37,
        KilledUnjoined = [_vm],
        MovedByHand = [_vm],
        SecondCopies = [new SecondCopy(_vm, 4711)],
        IsLeaving = true,
        Cpus = 16,
        MigratesLive = true,
        SearchesGuests = true,
        HidesStrangers = true,
        FindsCopies = true,
        TakesMovedGuests = true,
        SystemUuid = SystemUuid.Parse("4c4c4544-0001-4710-8052-b4c04f563233"),
        Problems = [new(ProblemKinds.Certificate, "pve1", "its certificate ends") { Node = new("pve1") }],
        DeadUplinks = ImmutableSortedDictionary<ResourceId, string>.Empty.Add(ResourceId.Vm(100), "vmbr0"),
        HasCheckedUplinks = true,
        NfsClients = [new("vms", "10.0.0.9:2049", 2, "Linux NFSv4.2 pve1")],
        CephIdentities = [new("ceph", CephRole.Osd, "3") { UpFrom = 17 }],
        AwaitsCrashDump = true,
        FenceTestAge = TimeSpan.FromMinutes(4),
        HostCpus = 48,
        LastShutDownBoot = "earlier",
        Machine = "pc-i440fx-7.2",
        Cpu = "x86-64-v2",
        Storages = ImmutableSortedDictionary.Create<string, StorageSight>(StringComparer.Ordinal)
            .Add("nfs", new StorageSight(IsUp: true) { IsJustBack = true, IsFailing = true })
            .Add("hung", new StorageSight(IsUp: false) { Fault = StorageFault.Hang, IsTolerated = true })
            .Add("back", new StorageSight(IsUp: true) { IsBackFromFailure = true })
            .Add("local", new StorageSight(IsUp: false, IsShared: false, HasFailed: true))
            .Add("gluster", new StorageSight(IsUp: false) { RecordsFail = true, Space = StorageSpace.Low }),
        Foreign = ForeignLoad.Of([new(_uuid, 512, 3) { Claims = new([new("port", 2, "::1")]) }], others: 1),
        Standby = new()
        {
            Proofs = [new("libvirt", TimeSpan.FromMinutes(7), "no virtlogd"), new("qemu", null, null)],
            Doubts = StandbyStatus.None.Doubts.Add(_vm, "no portgroup"),
            Supplies = StandbyStatus.None.Supplies.Add(Claim.SmallPages, 4096),
            CheckAge = TimeSpan.Zero,
            CannotVote = true,
            Lacks = StandbyStatus.None.Lacks.Add(_vm, "the USB device 1cf1:0030"),
            Unjudged = StandbyStatus.None.Unjudged.Add(_vm, "lxc.include"),
            Memory = new(900, ImmutableSortedDictionary<ResourceId, int>.Empty.Add(_vm, 140))
            {
                AllowsOvercommit = true,
            },
        },
    };

    private static readonly ImmutableSortedDictionary<NodeName, Voter> _voters =
        ImmutableSortedDictionary<NodeName, Voter>.Empty.Add(_pve1, new Voter(_pve1, _uuid, 3));

    private static readonly VoterIdentity _voter = new(_pve1, _uuid, 3);
    private static readonly Configuration _configuration = new(2, 11, _voters) { ClusterId = _uuid };
    private static readonly Proof _proof = new(_boot, ProofKind.Operator, "root@pve1", 12) { IsForced = true };

    private static readonly ImmutableSortedDictionary<NodeName, Acknowledgement> _acknowledged =
        ImmutableSortedDictionary<NodeName, Acknowledgement>.Empty.Add(_pve1, new Acknowledgement(_uuid, _epoch, 41));

    private static readonly DrillMoment _moment = new(_time, "node-lost", "pve1", "pve1 is given up");
    private static readonly DrillGuest _guest = new(_vm, _pve1) { To = _pve2, RunsAt = _time };

    private static readonly Drill _drill = new(12, DrillKind.PowerOff, _pve1, _time)
    {
        Phase = DrillPhase.Healing,
        CutsPower = true,
        UsesWatchdog = true,
        PhaseSince = _time,
        By = "root@pve1",
        Rto = TimeSpan.FromSeconds(61),
        RisksAll = true,
        IsForced = true,
        StruckAt = _time,
        StruckIn = _epoch,
        StruckSession = _session,
        Zone = [new(_pve1, _session), new(new("pve2"))],
        RecoveredAt = _time,
        Interrupted = "pve2 failed",
        Guests = [_guest, new DrillGuest(_vm, _pve1)],
        Timeline = [_moment],
        Issues = ["it took too long"],
        ConflictsBefore = 1,
        Conflicts = 2,
    };

    private static readonly DrillSchedule _schedule = new(DrillKind.PowerOff, _pve1, "0 3 1 * *")
    {
        Window = TimeSpan.FromHours(3),
        Rto = TimeSpan.FromSeconds(61),
        RisksAll = true,
        After = _time,
        Skipped = "pve2 is offline",
    };

    private static readonly ClusterState _state = new()
    {
        ClusterId = _uuid,
        Configuration = _configuration,
        AppliedIndex = 40,
        ShutdownPolicy = ShutdownPolicy.Freeze,
        DisarmedSince = 39,
        LeftOut = [_pve1],
        WasRestored = true,
        Guards = ImmutableSortedDictionary<NodeName, GuardRecord>.Empty.Add(_pve1, new GuardRecord("machine-1", [-1, 2])),
        ConfigRevision = ConfigSamples.Revision,
        Roster = ConfigSamples.Roster,
        Credentials = CredentialSamples.Book,
        ExemptsHosts = true,
        RecordedLevel = FeatureLevel.Release06,
        GapEpoch = 2,
        Mutes = [new("node-down", "", DateTimeOffset.UnixEpoch)],
        Outages = [OutageSamples.Outage],
        NfsFailures = ClusterState.Empty.NfsFailures.Add("vms", "no answer"),
        Nodes = ImmutableSortedDictionary<NodeName, NodeRecord>.Empty.Add(_pve1, new NodeRecord(_pve1, "machine-1", NodeCondition.Lost)
        {
            Admitted = _boot,
            AdmittedIndex = 11,
            TermsIndex = 10,
            Freeze = _freeze,
            HeartbeatSlot = 2,
            NfsClients = [new("vms", "10.0.0.9:2049", 2, "Linux NFSv4.2 pve1")],
            CephIdentities = [new("ceph", CephRole.Client, "10.0.0.1:0/77")],
            FencedGuests = [_vm],
            EventLogMark = new("bmc1", 5, "0500"),
            Session = _session,
            EarlierBoots = [new BootId("older")],
            MemoryMib = 1024,
            Cpus = 8,
            MigratesLive = true,
            TakesMovedGuests = true,
            SystemUuid = SystemUuid.Parse("4c4c4544-0001-4710-8052-b4c04f563233"),
            Maintenance = true,
            IsMissed = true,
            HoldsStrangers = true,
            ProvenIndex = 40,
            Leaving = new Leaving(LeaveKind.Shutdown, ShutdownPolicy.Failover),
            IsQuarantined = true,
            IsFencingApproved = true,
            DoubtedDevices = ["bmc1"],
            Power = new PowerRequest(IsOn: true, 38, Open: true) { WasOn = true },
            Losses = [_time],
            LeaseFreeSince = 39,
            Daemon = DaemonState.Stopped,
            Condemned = new Condemnation(_vm, _time, "it does not die"),
            DenialIndex = 12,
            Fence = new FenceAttempt(_boot, 13, true),
            Proof = _proof,
            Reason = "it was downed",
        }),
        Resources = ImmutableSortedDictionary<ResourceId, ResourceRecord>.Empty.Add(_vm, new ResourceRecord(_definition, RequestedState.Ignored, ActualState.Fence)
        {
            Owner = _session,
            Token = _token,
            MayRun = [_boot],
            FailedStarts = 1,
            FailedNodes = [_pve1],
            Reason = "pve1: no disk",
            LostStorage = "nfs",
            StartedAs = _definition with { MemoryMib = 128 },
            Removed = true,
            Unheard = [_boot],
            UnheardSince = 37,
            LastNode = _pve1,
            ChangedIndex = 38,
            RequestEnd = new RequestEnd(_time, RequestedState.Disabled),
            StopWithin = TimeSpan.FromSeconds(6),
            Relocations = 1,
            FailedAt = _time,
            Retries = 2,
            RetryAt = _time,
            WaitsSince = _time,
            StartedAt = _time,
            AwaySince = _time,
            LastAway = TimeSpan.FromSeconds(40),
            UnhealthySince = _time,
            Migration = new Migration(_session, _session, MigrationPhase.Arriving, "maintenance"),
            PreferredNode = _pve1,
            ReturnTo = _pve1,
            FailedMoves = 2,
            FailedTarget = _pve1,
            IsSplit = true,
            IsElsewhere = true,
            IsAskedTwice = true,
            MayHaveMoved = true,
            IsMovedByHand = true,
            AwaitsEveryAnswer = true,
            HasStartPermit = true,
            IsNewlyWanted = true,
            AwaitedHosts = [_boot],
            Borrowers = [_vm],
            DisksSeenAt = DateTimeOffset.UnixEpoch,
            BackupFiles = ["web.backup"],
            HasSavedMemory = true,
            Suspicion = new([_boot.Node]) { RecoveredAt = _time, AwaitsProof = true },
            Data = DriverSamples.Data,
            HasRunTwice = true,
            IsStartInDoubt = true,
            UnseenSince = _time,
            EarlyEnds = 2,
        }),
        Groups = ImmutableSortedDictionary<GroupName, ResourceGroup>.Empty.Add(_group.Name, _group),
        Affinity = RuleBook.Of([_rule]),
        Incidents = [new Incident(5, "vm:100", "reported twice")],
        DrillSchedules = [_schedule],
        Rehearsals = RehearsalSamples.Book,
        Drills = [new Drill(11, DrillKind.Crm, _pve2, _time) { AllowsDowntime = true }, _drill],
        Rolling = OperationSamples.Run,
        Shutdown = OperationSamples.Shutdown,
        Options = new(true, true, TimeSpan.FromMinutes(1)) { ReservesZone = true },
        Followed = new() { Groups = [new("web")], Rules = [new("apart")], FreezesGuests = true },
        OptedOut = [Guid.AllBitsSet],
    };

    private static readonly LogSnapshot _snapshot = new(40, _epoch, _configuration, _state);
    private static readonly RequestHeader _request = new(_pve1, _epoch, _configuration.Version, _voters[_pve1]);
    private static readonly ReplyHeader _reply = new(_pve1, _uuid, 3, _epoch);

    public static ImmutableArray<LogCommand> Commands { get; } =
    [
        new NoOp(),
        new MarkRestore { VoidsOrders = true, Disarms = true },
        new Genesis(_uuid, _voters),
        new SetConfiguration(2, _voters) { Dead = [_pve1], VoidsOrders = true, Disarms = true },
        new AdmitBoot(_report),
        new AdmitBoot(_report) { BlamesGuestsAt = _time },
        new LoseNode(_boot, "it was downed") { At = _time, BlamesGuests = true },
        new LoseNode(_boot, "it was downed") { HeardAt = _time, ProposedAt = _time },
        OutageSamples.Note,
        new OpenSession(_report),
        new LoseNode(_boot, "it was downed") { At = _time, Since = _time, Quarantines = true, Fences = true, HoldsStrangers = true, IsUntimed = true },
        new LeaveNode(_report) { HoldsStrangers = true, At = _time },
        new CondemnNode(_vm, _session, "it does not die", _time),
        new PardonNode(_pve1),
        new ApproveFencing(_pve1),
        new JudgeDevice(_pve1, "bmc1", IsBelieved: true, "it was tested"),
        new SwitchPower(_pve1, On: true, "an operator asked"),
        new SwitchPower(_pve1, On: false, "an operator asked") { At = _time },
        new NoticePower(_pve1, "bmc", 39),
        new EndPower(_pve1, 38, "pve1 is on"),
        new RearmBoot(_session, 41),
        new StopDaemon(_session.Node, _session) { Others = [_boot] },
        new StopDaemon(_session.Node, Session: null),
        new SetFreezeTerms(_session, _freeze),
        new SetCephIdentities(_session, [new("ceph", CephRole.Osd, "3") { UpFrom = 17 }]),
        new SetEventLogMark(_boot, new("bmc1", 5, "0500")),
        new SetEventLogMark(_boot, new("bmc1", null, "")),
        new SetEventLogMark(_boot, null),
        new SetNfsClients(_session, [new("vms", "10.0.0.9:2049", 2, "Linux NFSv4.2 pve1")]),
        new SetNfsFailure("vms", "no answer"),
        new ConfirmStorageFence(_vm, _boot, _token) { NotesCopy = true },
        new RecordIncident("pve1", "it is a clone"),
        RecordIncident.OfSecondCopy(_vm, "it ran twice"),
        new StartFence(_boot),
        new ProveBoot(_proof) { AsksHosts = true },
        new AddResource(_definition, RequestedState.Ignored) { Node = _pve1, AsksTwice = true },
        new AddResource(_definition with { Group = null, Failback = null, BootOrder = null, Rto = null }, RequestedState.Started),
        new RemoveResource(_vm) { Purge = true, OptsOut = true },
        new SetRequested(_vm, RequestedState.Stopped),
        new SetRequested(_vm, RequestedState.Ignored) { Until = _time, StopWithin = TimeSpan.Zero, Digest = 12 },
        new SetResource(_definition) { Requested = RequestedState.Started, Until = _time, StopWithin = TimeSpan.FromSeconds(1), Digest = 0 },
        new SetResource(_definition),
        new PlaceStart(_vm, _session, "fewest resources"),
        new ConfirmStart(_vm, _session, _token),
        new ConfirmStart(_vm, _session, _token) { At = _time },
        new ConfirmStart(_vm, _session, _token) { At = _time, AwaitsHealth = true },
        new ConfirmHealthy(_vm, _session, _time),
        new ReleaseUnheard(_vm, [_session], 37) { MayLiveOn = true },
        new AdoptGuest(_vm, _session, _token),
        new RetryError(_vm, _time),
        new EndRequest(_vm, _time),
        new BeginWait(_vm, _time),
        new SeekGuest(_vm),
        new EnableExemptions(),
        new RaiseFeatureLevel(FeatureLevel.Release06),
        OperationSamples.Shutdown,
        new EndShutdown(IsCancelled: true),
        new NoteFollowed(null),
        new NoteFollowed(new()
        {
            Groups = [new("web")],
            Rules = [new("apart")],
            FreezesGuests = true,
            Retired =
            [
                new(
                    new(ResourceId.Vm(7), Guid.AllBitsSet, "db", 64, 1, []), DateTimeOffset.UnixEpoch, [ResourceId.Vm(
                        8)],
                    [new(new("soft"), AffinityKind.Apart, false, [ResourceId.Vm(7), ResourceId.Vm(8)])]),
            ],
        }),
        new SetOptions(AdmissionControl: false),
        new SetOptions(null, true, TimeSpan.Zero),
        new MuteProblems("node-down", "pve1", TimeSpan.FromHours(1)) { At = DateTimeOffset.UnixEpoch },
        new NoteDiskWriter(_vm, _session),
        new NoteDisks(_vm, DateTimeOffset.UnixEpoch) { BackupFiles = ["web.backup"] },
        new NoteDisks(_vm, DateTimeOffset.UnixEpoch) { Switch = new("/a", "/b", DiskFormat.Qcow2) { Storage = "nfs" } },
        new NoteSavedMemory(_vm, IsSaved: true),
        new StartOnNode(_vm, new("pve2"), "it has too little memory"),
        new ParkResource(_vm, "it may crash its hosts") { RetryAt = DateTimeOffset.UnixEpoch.AddDays(1) },
        new NoteData(
            _vm, GuestData.Unknown with { NeededMemoryMib = 160, RanAt = DateTimeOffset.UnixEpoch.AddDays(1) }),
        new NoteBorrower(_vm, ResourceId.Vm(7)),
        new NoteData(_vm, DriverSamples.Data),
        new NoteCopy(_vm, _session) { IsPermit = true, AwaitsRun = true },
        new AcknowledgeGuard(_pve1, [-1, 2], [3]),
        new NoteDeparture(_vm, _session),
        new MarkPausedSource(_vm, _session, IsPaused: true),
        new PutGroup(_group) { MustBeNew = true, AllowOffline = true },
        new RemoveGroup(_group.Name),
        new PutAffinity(_rule),
        new RemoveAffinity(_rule.Name),
        new ReleaseGuest(_vm, _session, _token, ReleaseCause.StartFailed, "no storage") { Failure = FailureCause.Storage, At = _time },
        new OrderStop(_vm) { IsAgain = true, YieldsTo = _vm },
        new ReleaseGuest(_vm, _session, _token, ReleaseCause.Died, "it crashed") { MayLiveOn = true, IsEarly = true, IsUntimed = true, IsMovedByHand = true, LostLately = [_session.Boot] },
        new ReleaseGuest(_vm, _session, _token, ReleaseCause.Stopped, null) { AwaitsWrites = true },
        new ReleaseGuest(_vm, _session, _token, ReleaseCause.StartFailed, null) { WasDoubted = true },
        new ParkResource(_vm, "it would not stop"),
        new ClearError(_vm),
        new MoveResource(_vm, _pve1, MoveKind.Migrate, "an operator asked") { IsEvacuation = true, IsForced = true, IsLiveOnly = true },
        new SetMaintenance(_pve1, true),
        OperationSamples.Begin,
        new AdvanceRolling(9),
        StopRolling.ByOperator,
        new BeginLeave(_pve1, LeaveKind.Shutdown),
        new CancelLeave(_pve1),
        new SetShutdownPolicy(ShutdownPolicy.Migrate),
        new Thaw(_vm),
        new ForgetReturn(_vm),
        new ReleaseNode(_pve1),
        new ReplaceMachine(_pve1),
        .. ConfigSamples.Commands,
        .. CredentialSamples.Commands,
        new SetArmed(false, "a switch is replaced"),
        new SetArmed(true, "the switch is replaced") { Unwatched = [_vm], AsksTwice = true },
        new DeclareSplit(_vm, [_session, _session]) { EndsMigration = true },
        new DeclareSplit(_vm, [_session, _session]) { MarksGuest = false },
        new LeaveStorage(_vm, "nfs", _pve2),
        new LeaveStorage(_vm, "nfs", null),
        new LeaveStorage(_vm, "nfs", null) { AreWritesFailing = true },
        new WithdrawStop(_vm),
        new RestartResource(_vm),
        new DismissRolling(),
        new SetZones(new([new(_pve1, new("room-a"))])),
        new SetOptions(AdmissionControl: true, ReservesZone: true),
        new BeginDrill(DrillKind.PowerOff, _pve1) { Rto = TimeSpan.FromSeconds(61), RisksAll = true, IsForced = true, By = "root@pve1", At = _time, IsScheduled = true },
        new BeginDrill(DrillKind.PowerOff, _pve1) { CutsPower = true },
        new BeginDrill(DrillKind.PowerOff, _pve1) { CutsPower = true, UsesWatchdog = true },
        .. RehearsalSamples.Commands,
        new BeginDrill(DrillKind.Maintenance, _pve1) { AllowsDowntime = true },
        new ScheduleDrill(_schedule),
        new ScheduleDrill(_schedule with { AllowsDowntime = true }),
        new UnscheduleDrill(DrillKind.PowerOff, _pve1),
        new SkipDrill(DrillKind.PowerOff, _pve1, _time, "pve2 is offline"),
        new StopDrill("it is Friday"),
        new StepDrill(12, DrillPhase.Struck, _time),
        new StepDrill(12, DrillPhase.Healing, _time)
        {
            Moments = [_moment],
            Recovered = [_guest],
            Issues = ["it took too long"],
            Interrupted = "pve2 failed",
            RecoveredAt = _time,
            Conflicts = 2,
        },
        new HandOver(_vm),
        new AbortMigration(_vm, _token, "the copy failed"),
    ];

    private static ImmutableArray<LogEntry> Entries => [.. Commands.Select((c, i) => new LogEntry(i, _epoch, c))];

    public static IEnumerable<object> All =>
    [
        new Prepare(_request),
        new Prepare(_request with { Addressee = null }),
        new Append(_request, 3, _epoch, Entries, 2, 99, _acknowledged),
        new Fetch(_request, 5, 100),
        new InstallSnapshot(_request, _snapshot, 98),
        new RolledBackNotice(_request, _acknowledged[_pve1]),
        new Promise(_reply, 10, _epoch, _epoch, 9, _configuration, _acknowledged, [_configuration]) { Committed = _configuration.Version },
        new Promise(_reply, -1, Epoch.None, Epoch.None, -1, null, ImmutableSortedDictionary<NodeName, Acknowledgement>.Empty, []),
        new Appended(_reply, 10, 97),
        new Mismatch(_reply, 10, 4, 96),
        new Fetched(_reply, 5, _snapshot, Entries),
        new Fetched(_reply, 5, null, []),
        new Refused(_reply, new Refusal.PromisedHigher(_epoch)),
        new Refused(_reply, new Refusal.KnowsNewer(_configuration)),
        new Refused(_reply, new Refusal.NotAVoter(LearnerReason.RolledBack)),
        new Refused(_reply, new Refusal.NotAVoter(LearnerReason.Damaged)),
        new DamageNotice(_request, "it differs"),
        new CompareState(_epoch, new(_epoch, 7), ImmutableSortedDictionary<string, uint>.Empty.Add("vm:100", 5)),
        new StateCompared(_reply, 7, ImmutableSortedDictionary<string, uint>.Empty.Add("vm:100", 6)),
        new ReplicaCreated(_uuid),
        new ReplicaStarted(4),
        new Promised(_epoch),
        new EntriesAppended(_epoch, Entries, 3, _acknowledged),
        new LogTruncated(_epoch, 8),
        new SnapshotTaken(_snapshot),
        new SnapshotInstalled(_epoch, _snapshot),
        new ConfigurationHeard(_configuration),
        new ReplicaPardoned(3),
        new ReplicaDemoted(_acknowledged[_pve1]) { Disarms = true, Damage = "it differs" },
        new ReplicaImage([new ReplicaCreated(_uuid), new SnapshotInstalled(_epoch, _snapshot), new EntriesAppended(_epoch, Entries, 3, _acknowledged)]),
        _report,
        new ReportRequest(41) { AuditRound = 42 },
        new DiskHolderQuestion(_vm, _boot, "/vm/100.raw"),
        new DiskHolderAnswer(new DiskHolderQuestion(_vm, _boot, "/vm/100.raw"), true),
        new ReopenSession(_session),
        new GuestSearch(_session, [_definition], [_definition], 41) { Round = 17 },
        new DiskIdentityRequest([new DiskDefinition("san", "/dev/disk/by-id/wwn-1") { Format = DiskFormat.Vmdk }]),
        new DiskSights(ImmutableDictionary<string, ImmutableArray<DiskIdentity>>.Empty.Add("/dev/disk/by-id/wwn-1", [new DiskIdentity("nbd vm-100", ["san1"]) { IsBelow = true, Path = "/vm/100.raw" }]))
        {
            Bindings = ImmutableDictionary<string, string>.Empty.Add("/srv/100.raw", "It is local."),
        },
        new KnownGuestsRequest(4711),
        new KnownGuests(4712, [_definition]),
        new GuardReport(_boot, -7, IsEnforcing: true, [_vm]),
        new GuardReport(_boot, 0, IsEnforcing: false, Copies: null),
        new GuardReply([new GuardEntry(_vm, _uuid, ["/mnt/vm/a.raw"])], IsSettled: false)
        {
            Unlisted = [_uuid], UnlistedIds = [_vm], AsOf = new(new(3, _pve1, 7), 40),
        },
        new GuardReply(List: null, IsSettled: true),
        new PermitRequest(_boot, _vm, IsMigration: true) { HasStaleMemory = true },
        new PermitRequest(_boot, _vm, IsMigration: false) { UnlistedDisks = ["/a"], Waited = TimeSpan.Zero },
        new LeaseRule(_session, IsArmed: true, 39),
        new LeaveAccepted(_session),
        new LeaseRequest(_boot, 77),
        new LeaseAnswer(_voter, _boot, 77, LeaseRefusal.None, _configuration, _epoch) { Earlier = [_configuration], NodeTtl = TimeSpan.FromSeconds(10), RestartsAt = TimeSpan.FromSeconds(7) },
        new LeaseAnswer(_voter, _boot, 78, LeaseRefusal.NoVote, null, Epoch.None),
        new BoundQuestion(_boot, 12, _configuration.Version, _epoch),
        new BoundAnswer(_voter, new BoundQuestion(_boot, 12, _configuration.Version, _epoch), TimeSpan.FromSeconds(3), null) { LeaseLeft = TimeSpan.Zero },
        new BoundAnswer(_voter, new BoundQuestion(_boot, 12, _configuration.Version, _epoch), null, "it has no vote"),
        new BoundAnswer(_voter, new(_boot, 12, _configuration.Version, _epoch) { CountsStorage = true }, null, null)
        {
            StorageRemaining = TimeSpan.FromSeconds(2),
            HasEnded = true,
        },
        new LeaseAnswer(_voter, _boot, 79, LeaseRefusal.Denied, null, _epoch)
        {
            DeniedAsOf = new(2, 9),
            GapEpoch = 2,
        },
        new CephMonitorLost(new("ceph", CephRole.Monitor, "pve1") { Endpoints = "10.0.0.1:3300" }, CallsElection: true),
        new RegisterStorageClients([new(_vm, _boot, _token, [new DiskDefinition("ceph", "rbd:vms/a")]) { NeedsGuard = true }]),
        new FreezePermit(_session, Guid.AllBitsSet, new(2, 8), _freeze, 2, [ResourceId.Vm(100)])
        {
            IsInMaintenance = true,
            Storages = ["nfs"],
            AllowsHold = true,
            AllowsWritesFirst = true,
            AllowsOverrun = true,
            Unmanaged = [ResourceId.Vm(102)],
            Migrating = [ResourceId.Vm(100)],
        },
        new Order.Start(_session, _definition, _token) { Epoch = _epoch, IsConfirmation = true, ClaimsDisks = true },
        new Order.Start(_session, _definition, _token) { MayRestoreMemory = true },
        new Order.Start(_session, _definition, _token),
        new Order.Stop(_session, _vm, _token) { Epoch = _epoch },
        new Order.Stop(_session, _vm, _token) { Within = TimeSpan.FromSeconds(7), IsRepeated = true },
        new Order.Stop(_session, _vm, _token) { LostStorage = "nfs" },
        new Order.Stop(_session, _vm, _token) { Within = TimeSpan.Zero, IsPowerOff = true },
        new Order.Stop(_session, _vm, _token) { MemoryMib = 65536, KillTimeout = TimeSpan.FromMinutes(3) },
        new Order.Receive(_session, _definition, _token) { Epoch = _epoch },
        new Order.Send(_session, _vm, _token, "unix:/run/in") { MemoryMib = 65536, Target = _session },
        new SourceLeft(_session, _vm, _token),
        new Order.Send(_session, _vm, _token, "tcp:10.0.0.2:49152") { Epoch = _epoch, ReceivedAs = _definition },
        new Order.Complete(_session, _vm, _token) { Epoch = _epoch },
        new Order.Continue(_session, _definition, _token) { Epoch = _epoch },
        new Order.Resume(_session, _vm, _token) { Epoch = _epoch, RunsAs = _definition },
        new Order.Attest(_session, _vm, _token) { Epoch = _epoch },
        new FormationQuestion(_pve1, 77) { Electorate = _electorate, Committed = _configuration },
        new FormationQuestion(_pve1, 77),
        new FormationAnswer(_pve1, 77, FormationStanding.Quorate, 2)
        {
            Electorate = _electorate,
            Committed = _configuration,
            HasNoVote = true,
            IsDamaged = true,
            YourReplica = _uuid,
            Agreement = new Agreement(Agreement.None.Values.Add("akkaha.lease.node-ttl", "10 s")),
        },
        new PromiseRequest(_pve1, 77, 3, new ConfigurationVersion(2, 11)),
        InitCluster.Instance,
        .. ConfigSamples.Messages,
        .. CredentialSamples.Messages,
        new ChangeVoter(VoterChange.Replace, _pve2),
        new ForceExpected(1, [_pve2], true) { IsForced = true, Disarms = true },
        QuorumRequest.Instance,
        new QuorumStatus
        {
            AnsweredBy = _pve1, ClusterId = _uuid, Electorate = _electorate, IsQuorate = true, Votes = 2, WaitsFor = "a majority",
            Resolver = "all well", OwnReplica = "sound",
            Voters = [new VoterStatus(_pve2, true, true, "match 5") { IsDamaged = true, IsIntact = true }],
        },
        VotersRequest.Instance,
        new VotersReply(ImmutableSortedDictionary<NodeName, string>.Empty.Add(_pve1, "match 5"), "nothing") { Silent = [_pve1] },
        ReplicaIdentityRequest.Instance,
        new ReplicaIdentity(_pve1, _uuid, 3, _uuid),
        new ResetReplica(_request, _uuid),
        new PromiseAnswer(_pve1, 3, true),
        new MemberReports(
        [
            new DatedReport(new HearingReport(_peer, 5, [new Peer(_pve2, 78)], true, _electorate) { Stalled = [new Peer(_pve2, 78)], Missing = [new Peer(_pve2, 80)], Off = [new Peer(_pve2, 79)] }, TimeSpan.FromMilliseconds(200)),
            new DatedReport(new HearingReport(new Peer(_pve2, 78), 6, [], false, new Electorate(ConfigurationVersion.None, [_pve2]))
            {
                LacksStorage = true,
            }, TimeSpan.Zero),
        ]),
        new SetProposal(_peer, 12, [_peer, new Peer(_pve2, 78)], new ConfigurationVersion(2, 11)),
        new SetProposal(_peer, 13, [_peer], new ConfigurationVersion(2, 11)) { Extension = TimeSpan.FromSeconds(3) },
        new SetAnswer(_peer, 12, null),
        new SetAnswer(_peer, 13, null) { Extension = TimeSpan.FromSeconds(3) },
        new SetAnswer(_peer, 12, "it is bound"),
        StatusRequest.Instance,
        new StatusReply
        {
            AnsweredBy = _pve1,
            IsStale = true,
            IsQuorate = true,
            Votes = 2,
            ExpectedVotes = 3,
            CrmNode = _pve1,
            Epoch = _epoch,
            CommittedIndex = 40,
            WaitsFor = "a majority",
            Hypervisor = "QEMU",
            ShutdownPolicy = ShutdownPolicy.Migrate,
            Nodes = [new NodeStatus(_pve1, "online", "4c1f", "why", true, true, "under way", true)],
            Resources =
            [
                new ResourceStatus(_vm, "canary", "started", "fence", _pve1, "why")
                {
                    Blockers = [new("fence-pending", _pve1, "power", DateTimeOffset.UnixEpoch, "text", "remedy")],
                    Verdict = OperationSamples.Verdict,
                },
            ],
            Incidents = [new Incident(5, "vm:100", "reported twice")],
            Problems = ["vm:100 is ignored"],
            Findings = [new(ProblemKinds.GuestIgnored, "vm:100", "vm:100 is ignored") { Remedy = new("akkaha set", "why") }],
            Tracked = [new(new("guest-ignored", "vm:100"), DateTimeOffset.UnixEpoch, IsAnnounced: true)],
            Mutes = [new("node-down", "pve1", DateTimeOffset.UnixEpoch)],
            Outages = [OutageSamples.Outage],
        },
        new DrillFault(_session, 12, DrillKind.Partition, TimeSpan.FromSeconds(90)) { Spared = [_pve2] },
        new DrillProblem(12, "nft is missing"),
        new DrillPowerCut(12, ["bmc"]),
        .. RehearsalSamples.Messages(_definition),
        DrillQuery.Instance,
        .. OperationSamples.All,
        new DrillReply([_drill], [_schedule]) { Outages = [OutageSamples.Outage] },
        .. OutageSamples.Messages,
        new ResourceQuery(_vm),
        new ResourceQuery(null),
        new ResourceReply([.. _state.Resources.Values], [_group], [_rule]) { IsStale = true },
        new ExplainRequest(_vm),
        new ExplainReply(_vm, "it runs", "the fewest", ["group web"],
            [new ExplainedNode(_pve1, "", 2, 3, 4096, true, true), new ExplainedNode(_pve1, "it is offline", null, 0, 0, false, false)])
        {
            Verdict = OperationSamples.Verdict,
        },
        new PlanRequest([_pve1]),
        new PlanReply(true, [new PlannedResource(OperationSamples.Verdict, "room")]),
        new StatusReply { AnsweredBy = _pve1 },
        .. Commands.Select(c => new Submit(c) { By = "root@pve1" }),
        new CommandAccepted(12),
        new ConfirmOff(_pve1, new BootId("b1")) { By = "root@pve2", IsForced = true },
        CommandPending.Instance,
        new CommandRefused("no"),
        new CommandRefused("no") { IsInputWrong = true, MayBeCommitted = true, IsCrmInactive = true },
        new ResumeGuest(_session, _vm, _token),
        new AnnouncedProblems([])
        {
            Clocks = new(_pve2, DateTimeOffset.UnixEpoch, DateTimeOffset.UnixEpoch.AddDays(1)),
        },
        new AnnouncedProblems([new(new("node-down", "pve1"), DateTimeOffset.UnixEpoch, IsAnnounced: true)]),
        new GuestChecks(_session, ImmutableSortedDictionary<ResourceId, HealthCheck>.Empty.Add(_vm, _check)) { LeftAlone = [_vm] },
        new Submit(Commands[0]) { TakesOver = true, SkipsAdmission = true, AllowsDowntime = true },
        FoundGuestsRequest.Instance,
        new FoundGuestsReport([_found], [_pve2]),
        OwnGuestsRequest.Instance,
        _found,
        new HandOverRequest(_uuid, HandOverStep.GiveBack),
        new ReleaseRequest(_vm),
        new ReleaseReply(),
        new HandOverReply(_uuid, HandOverStep.Take, new HandOverOutcome("libvirt refused it", WasAutomatic: true)),
        .. DriverSamples.All,
        StorageStatusRequest.Instance,
        new StorageStatusReport(_pve1, [_storage, new StorageStatus(_pve2, "local", "dir", false)], [_pve2]),
        OwnStoragesRequest.Instance,
        new OwnStorages(_pve1, [_storage]),
        new FenceTestRequest(_pve1, "bmc"),
        new FenceTestRequest(null, null),
        new FenceTestReport(_pve1, [new FenceTestResult(_pve1, 1, "bmc", "ipmi", true, "off", true, "it is off")]),
        new EventsRequest(5, 10),
        new EventsRequest(0, 10) { From = DateTimeOffset.UnixEpoch.AddSeconds(5) },
        new HistoryRequest(DateTimeOffset.UnixEpoch.AddSeconds(5), 10),
        new FenceTestRequest(_pve1, "bmc1"),
        new FenceTestRequest(null, null),
        new FenceTestReport(_pve1, [new FenceTestResult(_pve1, 1, "bmc1", "ipmi", true, "off", true, "it answered")]) { SystemUuid = SystemUuid.Parse("4c4c4544-0042-3510-8053-b4c04f465132"), At = DateTimeOffset.UnixEpoch.AddSeconds(7) },
        LastFenceTestRequest.Instance,
        new FenceRelay(3, _pve1, ["bmc1", "plug1"], true, 9),
        new FenceRelayReply(3, 7, [new FenceReading(true, false, "it reads off"), new FenceReading(false, true, "it reads on")]),
        new EventsReply([new EventRecord(1, DateTimeOffset.UnixEpoch.AddTicks(638_000_000_000_000_000 - DateTimeOffset.UnixEpoch.Ticks), _pve1, EventKinds.CrmActive, "pve1", "leads", _epoch) { By = "root@pve1" }]),
    ];
}
