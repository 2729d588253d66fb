using System.Collections.Immutable;
using AkkaHa.Core.Decisions.Crm;
using AkkaHa.Core.Membership;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Drills;
using AkkaHa.Core.Model.Problems;
using AkkaHa.Core.Model.Protection;
using AkkaHa.Core.State;
using AkkaHa.Core.State.Credentials;
using AkkaHa.Core.State.Drills;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Api.Tests;

/// <summary>The gateway replies of a healthy node.</summary>
internal static class Answers
{
    private const string OnePixel =
        "iVBORw0KGgoAAAANSUhEUgAAAAEAAAABCAYAAAAfFcSJAAAADUlEQVR42mNk+M9QDwADhgGAWjR9awAAAABJRU5ErkJggg==";

    public static NodeName Node { get; } = new("pve1");

    public static ResourceDefinition Definition { get; } = new(ResourceId.Vm(100), new Guid("6a3ff6a5-6f0a-4e4c-b9c1-0d1c3d6e0101"), "say \"hi\"\\\n", 1024, 2, [new DiskDefinition("nfs", "/mnt/vm/100.raw")])
    {
        Hardware = new GuestHardware
        {
            Nics = [new NicDefinition("vmbr0", "52:54:00:12:34:56") { Options = "host_mtu=9000" }],
            Firmware = new FirmwareDefinition("/usr/share/OVMF/code.fd", new DiskDefinition("nfs", "/mnt/vm/100-vars.raw")),
            Machine = "pc-q35-7.2",
            Cpu = "x86-64-v2",
            Sockets = 2,
            ScsiController = "lsi",
            Display = "VGA",
            HasLocalTime = true,
            GenerationId = new Guid("7a3ff6a5-6f0a-4e4c-b9c1-0d1c3d6e0101"),
            ExtraArguments = ["-device", "usb-tablet"],
        },
        Group = new GroupName("fast"),
        Failback = true,
        MaxRestart = 3,
        MaxRelocate = 4,
        BootOrder = 5,
        StartDelay = TimeSpan.FromSeconds(6),
        After = [ResourceId.Vm(101)],
        ReadinessTimeout = TimeSpan.FromSeconds(7),
        Rto = TimeSpan.FromSeconds(8),
        OnStopFailure = StopFailurePolicy.Fence,
        OnStorageFailure = StorageFailurePolicy.Stop,
        IsCanary = true,
        Health = new HealthCheck(HealthKind.Tcp, "10.0.0.5:80") { Interval = TimeSpan.FromSeconds(9), Resets = 7 },
    };

    public static StatusReply Status { get; } = new()
    {
        AnsweredBy = Node,
        IsQuorate = true,
        Votes = 2,
        ExpectedVotes = 3,
        CrmNode = Node,
        CommittedIndex = 12,
        Hypervisor = "QEMU 7.2",
        ShutdownPolicy = Core.State.ShutdownPolicy.Migrate,
        Nodes = [new NodeStatus(Node, "online", "b00t", "", true, true, "", true)],
        Resources = [new ResourceStatus(ResourceId.Vm(100), Definition.Name, "started", "started", Node, "")],
        Problems = ["<b>look</b>"],
        Findings = [new(ProblemKinds.Other, Problem.WholeCluster, "<b>look</b>")],
        Incidents = [new Incident(3, "vm:100", "ran twice")],
    };

    public static GuestVerdict Verdict(ResourceId id, Reason reason, string detail = "") =>
        new(id, Node, [new(reason, TimeSpan.FromSeconds(7), detail)]) { Placed = new("pve2") };

    public static DateTimeOffset Fault { get; } = new(2026, 1, 1, 3, 0, 0, TimeSpan.Zero);

    public static Drill Drill(long index, double failoverSeconds) => new(index, DrillKind.PowerOff, Node, Fault.AddSeconds(-4))
    {
        Phase = DrillPhase.Ended,
        By = "alice@desk",
        Rto = TimeSpan.FromSeconds(60),
        StruckAt = Fault,
        RecoveredAt = Fault.AddSeconds(failoverSeconds),
        Guests = [new DrillGuest(ResourceId.Vm(100), Node) { To = new NodeName("pve2"), RunsAt = Fault.AddSeconds(failoverSeconds) }],
        Timeline = [new DrillMoment(Fault.AddSeconds(2), "fence-confirmed", "pve1", "pve1 is proven off")],
        Conflicts = 0,
    };

    public static RehearsalResult Rehearsed { get; } = new(
        Definition.Id,
        new("pve2"),
        Fault,
        new(RehearsalVerdict.Passed, "the copy had no <vsock>")
        {
            Start = TimeSpan.FromSeconds(2),
            Boot = TimeSpan.FromSeconds(20.5),
            HasScreenshot = true,
        })
    { Run = 11, Fencing = TimeSpan.FromSeconds(3), Rto = Definition.Rto };

    public static EventRecord Event(long sequence) =>
        new(sequence, DateTimeOffset.UnixEpoch.AddSeconds(sequence), Node, EventKinds.ResourceStarted, "vm:100", $"event {sequence}", default) { By = "alice@desk" };

    public static object To(object message) => message switch
    {
        StatusRequest => Status,
        RehearsalQuery => new RehearsalReply(
            [new(11, default, new(new RehearsalRequest(null, true))) { Results = [Rehearsed] }],
            [new(new(null, true), "0 12 * * 0", TimeSpan.FromHours(2))]),
        RecoveryQuery => new RecoveryReply([new(Definition.Id, Definition.Name, Rehearsed, IsOutdated: true)]),
        ScreenshotRequest => new ScreenshotReply(Convert.FromBase64String(OnePixel)),
        RollingQuery => new RollingReply(null, ""),
        CredentialsQuery => new CredentialsReply(
            new CredentialBook
            {
                Nodes = CredentialBook.Empty.Nodes.Add(Node, new(new("pve1", "4A", Fault, Fault.AddDays(825)), true)),
                Revocations = [new("alice", "", Fault)],
                Tokens = [new("ci", "admin", "", Fault, Fault.AddDays(90))],
            },
            Fault),
        ShutdownQuery query => new ShutdownStatus(default, query.DryRun),
        OptionsQuery => new OptionsReply(
            ClusterOptions.Default with { AdmissionControl = true },
            [new("<b>db01</b>", Node, SkipKind.Exempt, "It is transient.")]),
        ActivityQuery => new ActivityReply(
            [new(Node, new(8, 65_536), new(2, 49_152), ImmutableSortedDictionary<ResourceId, Usage>.Empty)], []),
        ProtectionQuery => new ProtectionReply([Verdict(Definition.Id, Reasons.DeviceOnly)]),
        ChecklistQuery => new ChecklistReply([new("Shared storage", null, "")], [new("Watchdog", "none is set", "Load one")]),
        RebalanceRequest request => new RebalanceReply(
            new([new(Node, new(8, 100), new(6, 70), new(3, 40))], [new([Definition.Id], Node, new("pve2"))], true),
            request.Applies),
        FoundGuestsRequest => new FoundGuestsReport([new OwnGuests(new NodeName("pve1"), [new FoundGuest("web01", Definition) { Losses = ["sound"] }])], []),
        StorageStatusRequest => new StorageStatusReport(
            Node, [new StorageStatus(Node, "nfs", "nfs", true) { IsAvailable = true, Latency = TimeSpan.FromMilliseconds(3), UsedBytes = 5, TotalBytes = 10 }], [new NodeName("pve2")]),
        QuorumRequest => new QuorumStatus
        {
            AnsweredBy = Node,
            Electorate = new Electorate(ConfigurationVersion.None, [Node]),
            Voters = [new VoterStatus(Node, true, false, "sound")],
        },
        OutageQuery => new OutageReply([]),
        HistoryRequest => new EventsReply([.. new[] { 1L, 2, 3 }.Select(Event)]),
        EventsRequest request => new EventsReply([.. new[] { 1L, 2, 3 }.Where(n => n > request.Since).Select(Event)]),
        ResourceQuery => new ResourceReply(
            [new ResourceRecord(Definition, RequestedState.Started, ActualState.Started) { ChangedIndex = 42, LastNode = Node }],
            [new ResourceGroup(new GroupName("fast"), ImmutableSortedDictionary<NodeName, int>.Empty.Add(Node, 1)) { Restricted = true }],
            [new AffinityRule(new RuleName("pair"), AffinityKind.Apart, true, [ResourceId.Vm(100), ResourceId.Vm(101)])]),
        ExplainRequest request => new ExplainReply(request.Id, "it runs", "it is free", ["a rule"], [new ExplainedNode(Node, "", null, 1, 2048, true, true)]),
        DrillQuery => new DrillReply([Drill(5, 9), Drill(9, 6.25)], [new DrillSchedule(DrillKind.PowerOff, Node, "0 3 1 * *") { After = Fault, Skipped = "pve2 is lost." }]),
        PlanRequest => new PlanReply(true, [new PlannedResource(Verdict(Definition.Id, Reasons.NoRoom), "no room")]),
        LastFenceTestRequest => new FenceTestReport(Node, [new FenceTestResult(Node, 1, "bmc1", "ipmi", true, "on", true, "it is on")]) { At = DateTimeOffset.UnixEpoch },
        FenceTestRequest => new FenceTestReport(Node, [new FenceTestResult(Node, 1, "bmc1", "ipmi", true, "on", true, "it is on")]),
        _ => new CommandAccepted(77),
    };
}
