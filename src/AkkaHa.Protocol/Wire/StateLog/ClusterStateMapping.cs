using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Core.State.Drills;
using AkkaHa.Core.State.Nodes;
using AkkaHa.Protocol.Wire.Guests;
using AkkaHa.Protocol.Wire.Nodes;
using AkkaHa.Protocol.Wire.Operator;

namespace AkkaHa.Protocol.Wire.StateLog;

/// <summary>The form of the committed state in snapshots.</summary>
internal static class ClusterStateMapping
{
    public static ClusterStatePb ToWire(this ClusterState state)
    {
        var wire = new ClusterStatePb
        {
            ClusterId = state.ClusterId.ToWire(),
            Rolling = state.Rolling?.ToWire(),
            Configuration = state.Configuration?.ToWire(),
            AppliedIndex = state.AppliedIndex,
            ConfigRevision = state.ConfigRevision == default ? null : ConfigMapping.Write(state.ConfigRevision),
            Roster = ConfigMapping.Write(state.Roster),
            Zones = state.Zones.IsEmpty ? null : state.Zones.ToWire(),
            Credentials = state.Credentials.ChangedIndex == 0 ? null : CredentialMapping.Write(state.Credentials),
            Restored = state.WasRestored,
            ExemptsHosts = state.ExemptsHosts,
            FeatureLevel = (int)state.RecordedLevel,
            GapEpoch = state.GapEpoch,
            NfsFailures = { state.NfsFailures },
            Shutdown = ShutdownMapping.Write(state.Shutdown),
            Options = OptionsMapping.Write(state.Options),
            Rehearsals = state.Rehearsals == RehearsalBook.Empty ? null : RehearsalMapping.Write(state.Rehearsals),
            Followed = FollowedMapping.Write(state.Followed),
            OptedOut = { state.OptedOut.Select(uuid => uuid.ToWire()) },
            Mutes = { state.Mutes.Select(ProblemMapping.Write) },
            Outages = { state.Outages.Select(OutageMapping.Write) },
        };
        wire.Nodes.AddRange(state.Nodes.Values.Select(ToWire));
        wire.Resources.AddRange(state.Resources.Values.Select(r => r.ToWire()));
        wire.Groups.AddRange(state.Groups.Values.Select(g => g.ToWire()));
        wire.Affinity.AddRange(state.Affinity.Select(r => r.ToWire()));
        wire.Guards.AddRange(GuardMapping.Write(state.Guards));
        wire.ShutdownPolicy = (int)state.ShutdownPolicy;
        wire.LeftOut.AddRange(state.LeftOut.Select(n => n.Value));
        wire.Drills.AddRange(state.Drills.Select(d => d.ToWire()));
        wire.DrillSchedules.AddRange(state.DrillSchedules.Select(s => s.ToWire()));
        if (state.DisarmedSince is { } disarmed)
            wire.DisarmedSince = disarmed;
        wire.Incidents.AddRange(state.Incidents.Select(
            i => new IncidentRecordPb { Index = i.Index, Subject = i.Subject, Text = i.Text, IsAdvice = i.IsAdvice }));
        return wire;
    }

    public static ClusterState FromWire(this ClusterStatePb? wire) => wire is null
        ? throw ModelMapping.Missing("state")
        : new ClusterState
        {
            ClusterId = ModelMapping.Uuid(wire.ClusterId),
            Configuration = wire.Configuration?.FromWire(),
            AppliedIndex = wire.AppliedIndex,
            ConfigRevision = ConfigMapping.Read(wire.ConfigRevision),
            Roster = ConfigMapping.Read(wire.Roster),
            Zones = wire.Zones.FromWire(),
            Credentials = CredentialMapping.Read(wire.Credentials),
            WasRestored = wire.Restored,
            ExemptsHosts = wire.ExemptsHosts,
            RecordedLevel = (FeatureLevel)wire.FeatureLevel,
            GapEpoch = wire.GapEpoch,
            NfsFailures = wire.NfsFailures.ToImmutableSortedDictionary(StringComparer.Ordinal),
            Shutdown = ShutdownMapping.Read(wire.Shutdown),
            Options = OptionsMapping.Read(wire.Options),
            Rehearsals = wire.Rehearsals is null ? RehearsalBook.Empty : RehearsalMapping.Read(wire.Rehearsals),
            Followed = FollowedMapping.Read(wire.Followed),
            OptedOut = [.. wire.OptedOut.Select(ModelMapping.Uuid)],
            Mutes = [.. wire.Mutes.Select(ProblemMapping.Read)],
            Outages = [.. wire.Outages.Select(OutageMapping.Read)],
            Nodes = wire.Nodes.Select(FromWire).ToImmutableSortedDictionary(n => n.Name, n => n),
            Resources = wire.Resources.Select(r => r.FromWire()).ToImmutableSortedDictionary(r => r.Id, r => r),
            Groups = wire.Groups.Select(g => g.FromWire()).ToImmutableSortedDictionary(g => g.Name, g => g),
            Affinity = RuleBook.Of(wire.Affinity.Select(r => r.FromWire())),
            Guards = GuardMapping.Read(wire.Guards),
            ShutdownPolicy = ModelMapping.Enum<ShutdownPolicy>(wire.ShutdownPolicy),
            LeftOut = [.. wire.LeftOut.Select(ModelMapping.Node)],
            DisarmedSince = wire.HasDisarmedSince ? wire.DisarmedSince : null,
            Drills = [.. wire.Drills.Select(d => d.FromWire())],
            DrillSchedules = [.. wire.DrillSchedules.Select(s => s.FromWire())],
            Rolling = wire.Rolling?.FromWire(),
            Incidents = [.. wire.Incidents.Select(i => new Incident(i.Index, i.Subject, i.Text) { IsAdvice = i.IsAdvice })],
        };

    public static ProofPb ToWire(this Proof proof) =>
        new()
        {
            Boot = proof.Boot.ToWire(),
            Kind = (int)proof.Kind,
            By = proof.By,
            DenialIndex = proof.DenialIndex,
            Forced = proof.IsForced,
        };

    public static Proof FromWire(this ProofPb? wire) => wire is null
        ? throw ModelMapping.Missing("proof")
        : new Proof(wire.Boot.FromWire(), ModelMapping.Enum<ProofKind>(wire.Kind), wire.By, wire.DenialIndex)
        {
            IsForced = wire.Forced,
        };

    private static NodeRecordPb ToWire(NodeRecord node)
    {
        var wire = new NodeRecordPb
        {
            Name = node.Name.Value,
            Identity = node.Identity,
            Condition = (int)node.Condition,
            Admitted = node.Admitted?.ToWire(),
            AdmittedIndex = node.AdmittedIndex,
            Session = node.Session?.ToWire(),
            MemoryMib = node.MemoryMib,
            Cpus = node.Cpus,
            MigratesLive = node.MigratesLive,
            TakesMovedGuests = node.TakesMovedGuests,
            Maintenance = node.Maintenance,
            Leaving = node.Leaving?.ToWire(),
            Quarantined = node.IsQuarantined,
            FencingApproved = node.IsFencingApproved,
            Missed = node.IsMissed,
            HoldsStrangers = node.HoldsStrangers,
            ProvenIndex = node.ProvenIndex,
            Terms = node.Terms.ToWire(),
            TermsIndex = node.TermsIndex,
            Daemon = (int)node.Daemon,
            Freeze = node.Freeze?.ToWire(),
            HeartbeatSlot = node.HeartbeatSlot,
            NfsClients = { node.NfsClients.Select(NfsMapping.Write) },
            CephIdentities = { node.CephIdentities.Select(BootFactMapping.Write) },
            FencedGuests = { node.FencedGuests.Select(id => id.ToString()) },
            EventLogMark = BootFactMapping.Write(node.EventLogMark),
            Fence = node.Fence is { } fence
                ? new FenceAttemptPb { Boot = fence.Boot.ToWire(), StartedIndex = fence.StartedIndex, Open = fence.Open }
                : null,
            Proof = node.Proof?.ToWire(),
            Power = node.Power is { } power
                ? new PowerOrderPb { On = power.IsOn, Index = power.Index, Open = power.Open, WasOn = power.WasOn }
                : null,
            Condemned = node.Condemned is { } condemned
                ? new CondemnationPb
                {
                    Id = condemned.Id.ToString(),
                    SinceTicks = condemned.Since.UtcTicks,
                    Reason = condemned.Reason,
                }
                : null,
        };
        wire.DoubtedDevices.AddRange(node.DoubtedDevices);
        wire.LossesTicks.AddRange(node.Losses.Select(at => at.UtcTicks));
        wire.EarlierBoots.AddRange(node.EarlierBoots.Select(b => b.Value));
        if (node.LeaseFreeSince is { } disarmed)
            wire.LeaseFreeSince = disarmed;
        if (node.DenialIndex is { } denial)
            wire.DenialIndex = denial;
        if (node.Reason is not null)
            wire.Reason = node.Reason;
        if (node.SystemUuid is { } machine)
            wire.SystemUuid = machine.ToString();
        return wire;
    }

    private static NodeRecord FromWire(NodeRecordPb wire) =>
        new(ModelMapping.Node(wire.Name), wire.Identity, ModelMapping.Enum<NodeCondition>(wire.Condition))
        {
            Admitted = wire.Admitted?.FromWire(),
            AdmittedIndex = wire.AdmittedIndex,
            Session = wire.Session?.FromWire(),
            EarlierBoots = [.. wire.EarlierBoots.Select(b => new BootId(b))],
            MemoryMib = wire.MemoryMib,
            Cpus = wire.Cpus,
            MigratesLive = wire.MigratesLive,
            TakesMovedGuests = wire.TakesMovedGuests,
            Maintenance = wire.Maintenance,
            Leaving = wire.Leaving?.FromWire(),
            IsQuarantined = wire.Quarantined,
            IsFencingApproved = wire.FencingApproved,
            IsMissed = wire.Missed,
            HoldsStrangers = wire.HoldsStrangers,
            DoubtedDevices = [.. wire.DoubtedDevices],
            ProvenIndex = wire.ProvenIndex,
            Losses = [.. wire.LossesTicks.Select(TimeMapping.Time)],
            Terms = wire.Terms.FromWire(),
            TermsIndex = wire.TermsIndex,
            Daemon = ModelMapping.Enum<DaemonState>(wire.Daemon),
            Freeze = wire.Freeze?.FromWire(),
            HeartbeatSlot = wire.HeartbeatSlot,
            NfsClients = [.. wire.NfsClients.Select(NfsMapping.Read)],
            CephIdentities = [.. wire.CephIdentities.Select(BootFactMapping.Read)],
            FencedGuests = [.. wire.FencedGuests.Select(ResourceId.Parse)],
            EventLogMark = BootFactMapping.Read(wire.EventLogMark),
            LeaseFreeSince = wire.HasLeaseFreeSince ? wire.LeaseFreeSince : null,
            DenialIndex = wire.HasDenialIndex ? wire.DenialIndex : null,
            Fence = wire.Fence is { } fence ? new FenceAttempt(fence.Boot.FromWire(), fence.StartedIndex, fence.Open) : null,
            Proof = wire.Proof?.FromWire(),
            Power = wire.Power is { } power ? new PowerRequest(power.On, power.Index, power.Open) { WasOn = power.WasOn } : null,
            Reason = wire.HasReason ? wire.Reason : null,
            SystemUuid = wire.HasSystemUuid ? SystemUuid.Parse(wire.SystemUuid) : null,
            Condemned = wire.Condemned is { } condemned
                ? new Condemnation(ResourceId.Parse(condemned.Id), TimeMapping.Time(condemned.SinceTicks), condemned.Reason)
                : null,
        };
}
