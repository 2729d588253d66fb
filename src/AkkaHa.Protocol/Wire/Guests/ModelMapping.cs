using System.Collections.Immutable;
using AkkaHa.Core.Membership;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Disks;
using AkkaHa.Core.Model.Guests;
using AkkaHa.Protocol.Wire.Nodes;
using AkkaHa.Protocol.Wire.Operator;
using Google.Protobuf;

namespace AkkaHa.Protocol.Wire.Guests;

/// <summary>
/// The wire form of ids and values. Invalid input throws <see cref="FormatException"/>, which drops the message.
/// </summary>
internal static class ModelMapping
{
    public static BootPb ToWire(this Boot boot) => new() { Node = boot.Node.Value, Id = boot.Id.Value };

    public static Boot FromWire(this BootPb? wire) =>
        wire is null ? throw Missing("boot") : new Boot(Node(wire.Node), new BootId(wire.Id));

    public static SessionPb ToWire(this Session session) =>
        new() { Boot = session.Boot.ToWire(), StartedAtNanos = session.StartedAtNanos };

    public static Session FromWire(this SessionPb? wire) =>
        wire is null ? throw Missing("session") : new Session(wire.Boot.FromWire(), wire.StartedAtNanos);

    public static EpochPb ToWire(this Epoch epoch) =>
        new() { Number = epoch.Number, Node = epoch.Node.Value, ProcessUid = epoch.ProcessUid };

    public static Epoch FromWire(this EpochPb? wire) =>
        wire is null ? throw Missing("epoch")
        : wire.Node.Length == 0 ? Epoch.None
        : new Epoch(wire.Number, Node(wire.Node), wire.ProcessUid);

    public static TokenPb ToWire(this Token token) => new() { Epoch = token.Epoch.ToWire(), Index = token.Index };

    public static Token FromWire(this TokenPb? wire) =>
        wire is null ? throw Missing("token") : new Token(wire.Epoch.FromWire(), wire.Index);

    public static VoterPb ToWire(this Voter voter) =>
        new() { Node = voter.Node.Value, Replica = voter.Replica.ToWire(), StartCounter = voter.StartCounter };

    public static Voter FromWire(this VoterPb wire) => new(Node(wire.Node), Uuid(wire.Replica), wire.StartCounter);

    public static ConfigurationPb ToWire(this Configuration configuration)
    {
        var wire = new ConfigurationPb
        {
            Generation = configuration.Generation,
            Index = configuration.Index,
            ClusterId = configuration.ClusterId.ToWire(),
        };
        wire.Voters.AddRange(configuration.Voters.Values.Select(ToWire));
        return wire;
    }

    public static Configuration FromWire(this ConfigurationPb? wire) =>
        wire is null
            ? throw Missing("configuration")
            : new Configuration(wire.Generation, wire.Index, wire.Voters.FromWire()) { ClusterId = Uuid(wire.ClusterId) };

    public static ImmutableSortedDictionary<NodeName, Voter> FromWire(this IEnumerable<VoterPb> wire) =>
        wire.Select(FromWire).ToImmutableSortedDictionary(v => v.Node, v => v);

    public static ResourceDefinitionPb ToWire(this ResourceDefinition definition)
    {
        var wire = new ResourceDefinitionPb
        {
            Id = definition.Id.ToString(),
            Uuid = definition.Uuid.ToWire(),
            Name = definition.Name,
            MemoryMib = definition.MemoryMib,
            Cpus = definition.Cpus,
            MaxRestart = definition.MaxRestart,
            MaxRelocate = definition.MaxRelocate,
            Group = definition.Group?.Value ?? "",
            StartDelayTicks = definition.StartDelay.Ticks,
            ReadinessTimeoutTicks = definition.ReadinessTimeout.Ticks,
            OnStopFailure = (int)definition.OnStopFailure,
            OnStorageFailure = (int)definition.OnStorageFailure,
            OnShutdown = (int)definition.OnShutdown,
            Health = definition.Health.ToWire(),
            Canary = definition.IsCanary,
            Priority = definition.Priority,
            Expendable = definition.IsExpendable,
            ExemptFromBalancing = definition.IsExemptFromBalancing,
        };
        if (definition.Failback is { } failback)
            wire.Failback = failback;
        if (definition.BootOrder is { } order)
            wire.BootOrder = order;
        if (definition.Rto is { } rto)
            wire.RtoTicks = rto.Ticks;
        if (definition.Rpo is { } rpo)
            wire.RpoTicks = rpo.Ticks;
        if (definition.StartTimeout is { } startTimeout)
            wire.StartTimeoutTicks = startTimeout.Ticks;
        if (definition.StopTimeout is { } stopTimeout)
            wire.StopTimeoutTicks = stopTimeout.Ticks;
        wire.After.AddRange(definition.After.Select(a => a.ToString()));
        wire.Disks.AddRange(definition.Disks.Select(d => d.ToWire()));
        wire.Hardware = definition.Hardware.ToWire();
        HardwareDetails.Add(wire, definition);
        DriverMapping.Add(wire, definition.Driver);
        return wire;
    }

    public static ResourceDefinition FromWire(this ResourceDefinitionPb? wire) =>
        wire is null
            ? throw Missing("resource definition")
            : HardwareDetails.Read(wire.Hardware, new ResourceDefinition(
                ResourceId.Parse(wire.Id), Uuid(wire.Uuid), wire.Name, wire.MemoryMib, wire.Cpus,
                [.. wire.Disks.Select(d => d.FromWire())])
            {
                MaxRestart = wire.MaxRestart,
                MaxRelocate = wire.MaxRelocate,
                Group = wire.Group.Length == 0 ? null : new GroupName(wire.Group),
                Failback = wire.HasFailback ? wire.Failback : null,
                BootOrder = wire.HasBootOrder ? wire.BootOrder : null,
                StartDelay = TimeSpan.FromTicks(wire.StartDelayTicks),
                After = [.. wire.After.Select(ResourceId.Parse)],
                ReadinessTimeout = wire.HasReadinessTimeoutTicks
                    ? TimeSpan.FromTicks(wire.ReadinessTimeoutTicks)
                    : TimeSpan.FromMinutes(5),
                Rto = TimeMapping.Duration(wire.HasRtoTicks, wire.RtoTicks),
                Rpo = TimeMapping.Duration(wire.HasRpoTicks, wire.RpoTicks),
                StartTimeout = TimeMapping.Duration(wire.HasStartTimeoutTicks, wire.StartTimeoutTicks),
                Priority = wire.Priority,
                IsExpendable = wire.Expendable,
                IsExemptFromBalancing = wire.ExemptFromBalancing,
                StopTimeout = TimeMapping.Duration(wire.HasStopTimeoutTicks, wire.StopTimeoutTicks),
                OnStopFailure = Enum<StopFailurePolicy>(wire.OnStopFailure),
                Hardware = wire.Hardware.FromWire(),
                OnStorageFailure = Enum<StorageFailurePolicy>(wire.OnStorageFailure),
                OnShutdown = Enum<GuestShutdownPolicy>(wire.OnShutdown),
                Health = wire.Health.FromWire(),
                IsCanary = wire.Canary,
            }).WithCarriedDriver();

    public static NodeReportPb ToWire(this NodeReport report)
    {
        var wire = new NodeReportPb
        {
            Session = report.Session.ToWire(),
            Identity = report.Identity,
            Sequence = report.Sequence,
            MemoryMib = report.MemoryMib,
            AsOf = report.AsOf,
            Cpus = report.Cpus,
            Terms = report.Terms.ToWire(),
            Freeze = report.Freeze?.ToWire(),
            VotersKnowFreeze = true,
            Holding = report.IsHolding,
            Leaving = report.IsLeaving,
            Foreign = StandbyMapping.Write(report.Foreign),
            Standby = StandbyMapping.Write(report.Standby),
            MigratesLive = report.MigratesLive,
            Drivers = { report.Drivers },
            Replicas = { report.Replicas.ToDictionary(r => r.Key.ToString(), r => (uint)r.Value.ToUnixTimeSeconds()) },
            ReplicaDeadlines = { report.ReplicaDeadlines.ToDictionary(r => $"{r.Key}", r => r.Value.UtcTicks) },
            CannotReceive = { report.CannotReceive.ToDictionary(guest => guest.Key.ToString(), guest => guest.Value) },
            CannotRun = { report.CannotRun.ToDictionary(guest => guest.Key.ToString(), guest => guest.Value) },
            Problems = { report.Problems.Select(ProblemMapping.Write) },
            DeadUplinks = { report.DeadUplinks.ToDictionary(guest => guest.Key.ToString(), guest => guest.Value) },
            CheckedUplinks = report.HasCheckedUplinks,
            NfsClients = { report.NfsClients.Select(NfsMapping.Write) },
            CephIdentities = { report.CephIdentities.Select(BootFactMapping.Write) },
            AwaitsCrashDump = report.AwaitsCrashDump,
            HostCpus = report.HostCpus,
            FenceTest = report.FenceTestAge is { } age ? new() { AgeTicks = age.Ticks } : null,
            Marks = { report.Marks.Select(DataMapping.Write) },
            Disks = { report.Disks.ToDictionary(guest => $"{guest.Key}", guest => DataMapping.Write(guest.Value)) },
            LastShutDownBoot = report.LastShutDownBoot,
            SearchesGuests = report.SearchesGuests,
            HidesStrangers = report.HidesStrangers,
            ArmedAt = report.ArmedAt,
            FindsCopies = report.FindsCopies,
            TakesMovedGuests = report.TakesMovedGuests,
        };
        if (report.LeaseFreeSince is { } disarmed)
            wire.LeaseFreeSince = disarmed;
        if (report.AuditRound is { } round)
            wire.AuditRound = round;
        if (report.SystemUuid is { } machineUuid)
            wire.SystemUuid = machineUuid.ToString();
        wire.KilledUnjoined.AddRange(report.KilledUnjoined.Select(id => id.ToString()));
        wire.MovedByHand.AddRange(report.MovedByHand.Select(id => id.ToString()));
        wire.SecondCopies.AddRange(report.SecondCopies.Select(
            copy => new SecondCopyPb { Id = copy.Id.ToString(), ProcessId = copy.ProcessId }));
        if (report.Machine is { } machine)
            wire.Machine = machine;
        if (report.Cpu is { } cpu)
            wire.Cpu = cpu;
        wire.Storages.AddRange(report.Storages.Select(s => new StorageReportPb
        {
            Name = s.Key,
            Up = s.Value.IsUp,
            Local = !s.Value.IsShared,
            Failed = s.Value.HasFailed,
            Space = (int)s.Value.Space,
            JustBack = s.Value.IsJustBack,
            Failing = s.Value.IsFailing,
            RecordsFail = s.Value.RecordsFail,
            OnePath = s.Value.HasOnePath,
            Fault = (int)s.Value.Fault,
            Tolerated = s.Value.IsTolerated,
            BackFromFailure = s.Value.IsBackFromFailure,
        }));
        foreach (var guest in report.Guests.Values)
        {
            var entry = new GuestReportPb
            {
                Id = guest.Id.ToString(),
                Uuid = guest.Uuid.ToWire(),
                State = (int)guest.State,
                Token = guest.Token.ToWire(),
                Cause = (int)guest.Cause,
                StartingUp = guest.IsStartingUp,
                Still = guest.IsStill,
                MovedByHand = guest.IsMovedByHand,
                SeenRunning = guest.IsSeenRunning,
                KnowsNoCopy = guest.KnowsNoCopy,
                EndedEarlier = guest.EndedEarlier,
                MovedDisk = guest.HasMovedDisk,
                HandedOver = guest.IsHandedOver,
                ShutDown = guest.IsShutDown,
                AskedToStop = guest.WasAskedToStop,
                WriteFailure = (int)guest.Writes,
                ShowsWriteErrors = guest.ShowsWriteErrors,
                StorageContact = (int)guest.StorageContact,
                WriterPlatform = guest.IsWriterPlatform,
                Standstill = (int)guest.Standstill,
            };
            if (guest.Reason is not null)
                entry.Reason = guest.Reason;
            if (guest.Address is not null)
                entry.Address = guest.Address;
            if (guest.SentPercent is { } sent)
                entry.SentPercent = sent;
            if (guest.SearchedAsOf >= 0)
                entry.SearchedAsOf = guest.SearchedAsOf;
            if (guest.SearchRound >= 0)
                entry.SearchRound = guest.SearchRound;
            if (guest.DiskWriter is { } writer)
                entry.DiskWriter = writer;
            if (guest.Operation is { } operation)
                entry.Operation = ToWire(operation);
            if (guest.Overlay is { } overlay)
                entry.Overlay = new DiskOverlayPb { Path = overlay.Path, WrittenAtTicks = overlay.WrittenAt.UtcTicks };
            wire.Guests.Add(entry);
        }

        return wire;
    }

    public static NodeReport FromWire(this NodeReportPb? wire) =>
        wire is null
            ? throw Missing("report")
            : new NodeReport(wire.Session.FromWire(), wire.Identity, wire.Sequence, wire.MemoryMib,
                wire.Guests.Select(FromWire).ToImmutableSortedDictionary(g => g.Id, g => g))
            {
                AsOf = wire.AsOf,
                Cpus = wire.Cpus,
                Terms = wire.Terms.FromWire(),
                Freeze = wire.Freeze?.FromWire(),
                IsHolding = wire.Holding,
                IsLeaving = wire.Leaving,
                Storages = wire.Storages.ToImmutableSortedDictionary(
                    s => s.Name,
                    s => new StorageSight(s.Up, !s.Local, s.Failed)
                    {
                        IsJustBack = s.JustBack,
                        IsFailing = s.Failing,
                        RecordsFail = s.RecordsFail,
                        HasOnePath = s.OnePath,
                        Fault = (StorageFault)s.Fault,
                        IsTolerated = s.Tolerated,
                        IsBackFromFailure = s.BackFromFailure,
                        Space = (StorageSpace)s.Space,
                    },
                    StringComparer.Ordinal),
                Foreign = StandbyMapping.Read(wire.Foreign),
                Standby = StandbyMapping.Read(wire.Standby),
                MigratesLive = wire.MigratesLive,
                Drivers = [.. wire.Drivers],
                Replicas = wire.Replicas.ToImmutableSortedDictionary(
                    replica => ResourceId.Parse(replica.Key), replica => DateTimeOffset.FromUnixTimeSeconds(replica.Value)),
                ReplicaDeadlines = wire.ReplicaDeadlines.ToImmutableSortedDictionary(
                    due => ResourceId.Parse(due.Key), due => new DateTimeOffset(due.Value, TimeSpan.Zero)),
                CannotReceive = wire.CannotReceive.ToImmutableSortedDictionary(g => ResourceId.Parse(g.Key), g => g.Value),
                CannotRun = wire.CannotRun.ToImmutableSortedDictionary(g => ResourceId.Parse(g.Key), g => g.Value),
                Marks = [.. wire.Marks.Select(DataMapping.Read)],
                Disks = wire.Disks.ToImmutableSortedDictionary(
                    guest => ResourceId.Parse(guest.Key), guest => DataMapping.Read(guest.Value)),
                SearchesGuests = wire.SearchesGuests,
                HidesStrangers = wire.HidesStrangers,
                LeaseFreeSince = wire.HasLeaseFreeSince ? wire.LeaseFreeSince : null,
                ArmedAt = wire.ArmedAt,
                AuditRound = wire.HasAuditRound ? wire.AuditRound : null,
                FindsCopies = wire.FindsCopies,
                TakesMovedGuests = wire.TakesMovedGuests,
                Problems = [.. wire.Problems.Select(ProblemMapping.Read)],
                DeadUplinks = wire.DeadUplinks.ToImmutableSortedDictionary(g => ResourceId.Parse(g.Key), g => g.Value),
                HasCheckedUplinks = wire.CheckedUplinks,
                NfsClients = [.. wire.NfsClients.Select(NfsMapping.Read)],
                CephIdentities = [.. wire.CephIdentities.Select(BootFactMapping.Read)],
                AwaitsCrashDump = wire.AwaitsCrashDump,
                HostCpus = wire.HostCpus,
                FenceTestAge = wire.FenceTest is null ? null : TimeSpan.FromTicks(wire.FenceTest.AgeTicks),
                LastShutDownBoot = wire.LastShutDownBoot,
                KilledUnjoined = [.. wire.KilledUnjoined.Select(ResourceId.Parse)],
                MovedByHand = [.. wire.MovedByHand.Select(ResourceId.Parse)],
                SecondCopies = [.. wire.SecondCopies.Select(copy => new SecondCopy(ResourceId.Parse(copy.Id), copy.ProcessId))],
                Machine = wire.HasMachine ? wire.Machine : null,
                Cpu = wire.HasCpu ? wire.Cpu : null,
                SystemUuid = wire.HasSystemUuid ? SystemUuid.Parse(wire.SystemUuid) : null,
            };

    public static ByteString ToWire(this Guid uuid) => ByteString.CopyFrom(uuid.ToByteArray(bigEndian: true));

    public static Guid Uuid(ByteString bytes) =>
        bytes.Length == 16 ? new Guid(bytes.Span, bigEndian: true) : throw new FormatException("a UUID of 16 bytes was expected");

    public static NodeName Node(string text) => new(text);

    public static NodeName? NodeOrNull(string text) => text.Length == 0 ? null : new NodeName(text);

    /// <summary>Reads an enum by number. An unknown number comes from a newer version and is refused.</summary>
    public static T Enum<T>(int value)
        where T : struct, Enum
    {
        var typed = (T)System.Enum.ToObject(typeof(T), value);
        return System.Enum.IsDefined(typed) ? typed : throw new FormatException($"{value} is no {typeof(T).Name}");
    }

    public static FormatException Missing(string what) => new($"the message lacks its {what}");

    private static GuestReport FromWire(GuestReportPb wire) => new(
        ResourceId.Parse(wire.Id),
        Uuid(wire.Uuid),
        Enum<GuestState>(wire.State),
        wire.Token.FromWire(),
        wire.HasReason ? wire.Reason : null)
    {
        Cause = Enum<FailureCause>(wire.Cause),
        IsStartingUp = wire.StartingUp,
        IsMovedByHand = wire.MovedByHand,
        IsSeenRunning = wire.SeenRunning,
        KnowsNoCopy = wire.KnowsNoCopy,
        EndedEarlier = wire.EndedEarlier,
        HasMovedDisk = wire.MovedDisk,
        IsHandedOver = wire.HandedOver,
        IsShutDown = wire.ShutDown,
        WasAskedToStop = wire.AskedToStop,
        // Later versions may add kinds.
        Writes = System.Enum.IsDefined((WriteFailure)wire.WriteFailure)
            ? (WriteFailure)wire.WriteFailure
            : WriteFailure.Seen,
        ShowsWriteErrors = wire.ShowsWriteErrors,
        StorageContact = (StorageContact)wire.StorageContact,
        // Earlier versions report a pause without its reason, and later ones may add reasons.
        Standstill = !wire.Still ? Standstill.None
            : HasKnownPauseReason(wire) ? (Standstill)wire.Standstill
            : Standstill.Unsaid,
        Address = wire.HasAddress ? wire.Address : null,
        SentPercent = wire.HasSentPercent ? wire.SentPercent : null,
        SearchedAsOf = wire.HasSearchedAsOf ? wire.SearchedAsOf : -1,
        SearchRound = wire.HasSearchRound ? wire.SearchRound : -1,
        DiskWriter = wire.HasDiskWriter ? wire.DiskWriter : null,
        IsWriterPlatform = wire.WriterPlatform,
        Operation = OperationOf(wire),
        Overlay = wire.Overlay is { } overlay ? new(overlay.Path, TimeMapping.Time(overlay.WrittenAtTicks)) : null,
    };

    private static GuestOperationPb ToWire(GuestOperation operation) =>
        new() { Kind = (int)operation.Kind, Text = operation.Text, ManagedSave = operation.IsManagedSave };

    // Earlier versions report an operation only as a disk writer, and later ones may add kinds.
    private static GuestOperation? OperationOf(GuestReportPb wire) =>
        wire.Operation is { Kind: var kind, Text: var text }
            ? new(System.Enum.IsDefined((OperationKind)kind) ? (OperationKind)kind : OperationKind.Task, text)
            {
                IsManagedSave = wire.Operation.ManagedSave,
            }
        : wire.WriterPlatform ? new(OperationKind.Task, wire.DiskWriter)
        : null;

    private static bool HasKnownPauseReason(GuestReportPb wire) =>
        wire.Standstill > 0 && System.Enum.IsDefined((Standstill)wire.Standstill);
}
