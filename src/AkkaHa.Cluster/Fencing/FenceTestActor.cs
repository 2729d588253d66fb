using System.Collections.Immutable;
using System.Globalization;
using Akka.Actor;
using AkkaHa.Cluster.ConfigSync;
using AkkaHa.Cluster.Events;
using AkkaHa.Cluster.Membership;
using AkkaHa.Cluster.StateLog;
using AkkaHa.Core.Decisions.Failures;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Problems;
using AkkaHa.Devices.Fencing;
using AkkaHa.Devices.Fencing.SelfFence;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cluster.Fencing;

/// <summary>This node has found that a reservation or its own key is missing, or that both are back.</summary>
internal sealed record ReservationChanged;

/// <summary>
/// Tests the fence devices that this node would use as the CRM: at startup, periodically, every minute while a node is
/// unreachable, and on request. The test only reads. It records one event when a device fails, and one when it works
/// again. If a device identifies its machine, the UUID is compared with those that the nodes report.
/// </summary>
/// <remarks>
/// Crossed devices of two nodes go unnoticed while both are on. Once one is off, the other's device reads off although
/// that node responds. The log then records the device as distrusted.
/// </remarks>
internal sealed partial class FenceTestActor : TimedActor
{
    private sealed record TestAll
    {
        public static TestAll Instance { get; } = new();
    }

    private sealed record Checked(
        ImmutableList<LevelDevice> Uses, ImmutableList<IReadOnlyList<string>> Problems, IActorRef AskedBy)
    {
        /// <summary>Whether an operator requested the test for one specific node.</summary>
        public bool IsNodeNamed { get; init; }

        public bool IsByOperator { get; init; }

        /// <summary>The devices whose last login had failed before this test.</summary>
        public ImmutableList<IFenceDevice> FailedLogins { get; init; } = [];
    }

    private sealed record Read(Checked Checked, ImmutableList<DevicePower> Readings, ImmutableList<SystemUuid?> Uuids);

    private sealed record Identified(LevelDevice Use, SystemUuid? Uuid);

    private sealed record Broken(Exception Cause);

    private readonly LocalNode _node;
    private readonly FenceDevices _fencing;
    private readonly ILeaseGuard _guard;
    private readonly SystemUuid? _uuid;
    private readonly Concerns? _concerns;
    private readonly IActorRef _events;
    private TestedDevices _tested = TestedDevices.None;
    private ImmutableSortedSet<NodeName> _known = [];
    private FenceTestReport _last;

    public FenceTestActor(
        LocalNode node, FenceDevices fencing, ILeaseGuard guard, SystemUuid? uuid, Concerns? concerns, IActorRef events)
    {
        (_node, _fencing, _guard, _uuid, _concerns, _events) = (node, fencing, guard, uuid, concerns, events);
        _last = new FenceTestReport(node.Self, []);
        Receive<LastFenceTestRequest>(_ => Sender.Tell(_last));
        Receive<TestAll>(_ => Check(new FenceTestRequest(null, null), Self));
        Receive<SettingsReloaded>(_ => Self.Tell(TestAll.Instance));
        Receive<ReservationChanged>(
            _ => Timers.StartSingleTimer("changed", TestAll.Instance, _node.Times.FenceTestRepeat));
        Receive<FenceTestRequest>(request => request == FenceTestRequest.WhoAreYou, _ => Introduce());
        Receive<FenceTestRequest>(request => Check(request, Sender));
        Receive<FenceTestReport>(OnIntroduced);
        Receive<Checked>(ReadAll);
        Receive<Identified>(m => _fencing.Owners.Note(m.Use.Node, m.Use.Device, m.Uuid));
        Receive<Read>(OnRead);
        ReceiveCrossChecks();
        Receive<Broken>(m => _events.Tell(new RecordEvent(
            EventKinds.FenceTestFailed,
            _node.Self.Value,
            $"{_node.Self}: the fence devices could not be tested: {m.Cause.Message}")));
    }

    protected override void PreStart()
    {
        if (_uuid is { } own)
            _fencing.Owners.Know(_node.Self, own);
        Context.ActorSelection($"/user/{ActorNames.Membership}").Tell(WatchMembership.Instance, Self);
        Self.Tell(TestAll.Instance);
        Context.System.EventStream.Subscribe(Self, typeof(SettingsReloaded));
        Context.System.EventStream.Subscribe(Self, typeof(ReservationChanged));
        Timers.StartPeriodicTimer("test", TestAll.Instance, _node.Times.FenceTestInterval);
    }

    /// <summary>
    /// Replies with this node's system UUID. An unknown sender has just started, so ask for its UUID too.
    /// </summary>
    private void Introduce()
    {
        Sender.Tell(new FenceTestReport(_node.Self, []) { SystemUuid = _uuid });
        if (_node.NodeAt(Sender.Path.Address) is { } other && !_known.Contains(other))
            Ask(other);
    }

    private void Ask(NodeName node) => TesterOn(node).Tell(FenceTestRequest.WhoAreYou);

    private ActorSelection TesterOn(NodeName node) => Context.ActorSelection(_node.PathOn(node, ActorNames.FenceTest));

    private void OnIntroduced(FenceTestReport report)
    {
        var isNew = !_known.Contains(report.TestedBy);
        _known = _known.Add(report.TestedBy);
        if (report.SystemUuid is not { } uuid)
            return;
        _fencing.Owners.Know(report.TestedBy, uuid);
        if (isNew)
            Timers.StartSingleTimer("new node", TestAll.Instance, TestedDevices.AfterNewNode);
    }

    private void Check(FenceTestRequest request, IActorRef askedBy)
    {
        Context.ActorSelection($"/user/{ActorNames.Replica}").Tell(ReplicaStatusRequest.Instance);
        // The nodes reply long before the devices do.
        foreach (var other in _node.Nodes.Keys.Where(n => n != _node.Self))
            Ask(other);
        ImmutableList<LevelDevice> uses =
        [
            .. from node in _fencing.Levels
               where request.Node is null || node.Key == request.Node
               from level in node.Value.Select((devices, i) => (Devices: devices, Number: i + 1))
               from device in level.Devices
               where request.Device is null || device.Name == request.Device
               // An arbiter has no LUNs, and relays such a fence to another node.
               where !(device.IsReservation && _node.Arbiters.Contains(_node.Self))
               select new LevelDevice(node.Key, level.Number, device),
        ];
        var test = new Checked(uses, [], askedBy)
        {
            IsNodeNamed = request.Node is not null,
            IsByOperator = askedBy.Path.Name != Self.Path.Name,
            FailedLogins = [.. uses.Select(u => u.Device).Distinct().Where(device => device.Logins?.Last is not null)],
        };
        Task.WhenAll(uses.Select(u => u.Device.CheckAsync(NodesOf(u.Device), Stopped)))
            .PipeTo(Self, Self, problems => test with { Problems = [.. problems] }, cause => new Broken(cause));
    }

    private void ReadAll(Checked m)
    {
        var isAutomatic = m.AskedBy.Equals(Self);
        bool IsPaused(LevelDevice use) => isAutomatic && use.Device.Logins?.PauseReason is not null;
        var readings = isAutomatic ? PowerReader.PollAsync(m.Uses, Stopped) : PowerReader.ReadAsync(m.Uses, Stopped);
        var identities = m.Uses.ConvertAll(
            u => IsPaused(u) ? Task.FromResult<SystemUuid?>(null) : u.Device.IdentifyAsync(u.Node, Stopped));
        // Record each identity as it arrives: a fence may start while an unresponsive device is still awaited.
        foreach (var (use, identity) in m.Uses.Zip(identities).Where(asked => !asked.Second.IsCompleted))
            identity.PipeTo(Self, Self, uuid => new Identified(use, uuid), _ => new Identified(use, null));
        var uuids = Task.WhenAll(identities);
        var refusals = Task.WhenAll(m.Uses.Select(
            u => IsPaused(u) ? Task.FromResult<string?>(null) : u.Device.SwitchProblemAsync(u.Node, Stopped)));
        Checked WithRefusals() => m with
        {
            Problems = [.. m.Problems.Zip(refusals.Result, (found, more) => more is null ? found : [.. found, more])],
        };
        Task.WhenAll(readings, uuids, refusals).PipeTo(
            Self,
            Self,
            () => new Read(WithRefusals(), readings.Result.Devices, [.. uuids.Result]),
            cause => new Broken(cause));
    }

    private void Report(Read m, ImmutableSortedSet<NodeName> alive)
    {
        var results = m.Readings.Select((reading, i) =>
            Result(reading, m.Checked.Problems[i], m.Uuids[i], alive, m.Checked.IsNodeNamed));
        var report = new FenceTestReport(_node.Self, [.. results]) { SystemUuid = _uuid };
        CrossCheck(m, alive);
        if (m.Checked.AskedBy.Equals(Self))
            _last = report with { At = Context.System.Scheduler.Now };
        else
            m.Checked.AskedBy.Tell(report);
        if (m.Checked.IsByOperator)
            RetestOnOtherNodes(m.Checked.FailedLogins.Where(device => device.Logins?.Last is null));
        RecordResults(report, isComplete: m.Checked.AskedBy.Equals(Self));
    }

    // The account was repaired at the device, which the other nodes would notice only after their pause.
    private void RetestOnOtherNodes(IEnumerable<IFenceDevice> devices)
    {
        foreach (var device in devices)
        {
            foreach (var other in _node.Nodes.Keys.Where(n => n != _node.Self))
                TesterOn(other).Tell(new FenceTestRequest(null, device.Name));
        }
    }

    private FenceTestResult Result(
        DevicePower reading, IReadOnlyList<string> problems, SystemUuid? uuid,
        ImmutableSortedSet<NodeName> alive, bool isNodeNamed)
    {
        var (use, read) = (reading.Use, Reading(reading));
        ImmutableList<string> wrong = [.. problems];
        if (uuid is null && read.IsOn)
            _fencing.Owners.Forget(use.Node, use.Device);
        if (_fencing.Owners.Note(use.Node, use.Device, uuid) is { } foreign)
            wrong = wrong.Add(foreign);
        if (read.Objection(use.Device.Kind, alive, _distrusted, isNodeNamed) is { } objection)
            wrong = wrong.Add(objection);
        return new FenceTestResult(
            use.Node, use.Level, use.Device.Name, use.Device.Kind, use.Device.ProvesOff, reading.State.Word(),
            read.Works(wrong), string.Join(" ", [.. wrong, reading.Detail]));
    }

    private ImmutableList<NodeName> NodesOf(IFenceDevice device) =>
        [.. _fencing.Levels.Where(n => n.Value.Any(l => l.Contains(device))).Select(n => n.Key)];

    private string ProblemText(DeviceUse use) =>
        _fencing.DevicesOf(use.Node).Find(device => device.Name == use.Device)?.Logins?.Last is { IsRefusal: true }
            ? $"fence device {use.Device} of {use.Node} refuses the login; "
                + $"correct the secret or the account, then run: akkaha fence test {use.Node}"
            : $"fence device {use.Device} failed its test for {use.Node}; for details: akkaha fence test {use.Node}";

    // A host often cannot reach its own BMC, which is harmless because only other nodes switch its power. A refused
    // login is still a failure.
    private bool IsOwnAndUnreachable(FenceTestResult result) =>
        result.Node == _node.Self && _node.Nodes.Count > 1 && result.Power == PowerState.Unknown.Word()
        && _fencing.DevicesOf(result.Node).Find(device => device.Name == result.Device)
            is { SwitchesPower: true } and not { Logins.Last.IsRefusal: true };

    private void RecordResults(FenceTestReport report, bool isComplete)
    {
        // An isolated node cannot reach the devices either. Its loss of quorum has its own alert.
        if (_guard.Freeze is { Notices.IsLossReported: true } && report.Results.Any(r => !r.Works))
        {
            Timers.StartSingleTimer("again", TestAll.Instance, _node.Times.FenceTestRepeat);
            return;
        }

        var results = report.Results.Where(r => !IsOwnAndUnreachable(r)).DistinctBy(r => new DeviceUse(r.Node, r.Device))
            .ToDictionary(r => new DeviceUse(r.Node, r.Device));
        (_tested, var broken, var recovered) = _tested.Add(results.ToDictionary(r => r.Key, r => r.Value.Works));
        foreach (var use in broken)
        {
            _events.Tell(new RecordEvent(
                EventKinds.FenceTestFailed,
                use.Node.Value,
                string.Create(
                    CultureInfo.InvariantCulture,
                    $"fence device {use.Device} (level {results[use].Level}) failed its test for {use.Node}: "
                    + $"{results[use].Detail}"))
            {
                IsAlertedByCrm = _concerns is not null,
            });
        }

        foreach (var use in recovered)
            _events.Tell(new RecordEvent(
                EventKinds.FenceTestPassed, use.Node.Value,
                $"fence device {use.Device} works again: {results[use].Detail}"));
        _tested = _tested.Keep(use =>
            _fencing.Levels.GetValueOrDefault(use.Node, []).Exists(level => level.Exists(d => d.Name == use.Device)));
        _concerns?.OfDevices =
        [
            .. from use in _tested.Failing
               select new Problem(ProblemKinds.FenceDeviceFailed, use.Device, ProblemText(use)) { Node = use.Node },
        ];
        // Whole minutes, because a report that changes makes the CRM decide again.
        var (node, testedAt) = (_node, _node.BootTime());
        if (isComplete && _tested.IsConclusive)
            _concerns?.FenceTestAge = () => TimeSpan.FromMinutes((long)(node.BootTime() - testedAt).TotalMinutes);
        if (_tested.NextTestIn(_node.Times.FenceTestRepeat, isAnyAway: !_away.IsEmpty) is { } soon)
            Timers.StartSingleTimer("again", TestAll.Instance, soon);
    }
}
