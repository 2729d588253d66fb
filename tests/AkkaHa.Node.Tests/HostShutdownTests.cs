using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Guests;
using AkkaHa.Core.State;
using AkkaHa.Devices.Fencing.SelfFence;
using AkkaHa.Devices.Host;
using AkkaHa.Devices.Host.Hypervisors;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Protocol.Operator;
using AkkaHa.TestSupport;

namespace AkkaHa.Node.Tests;

public sealed class HostShutdownTests
{
    private static readonly NodeName _node = new("pve1");
    private static readonly TimeSpan _stopWithin = TimeSpan.FromMinutes(1);
    private static readonly ResourceId _web = ResourceId.Vm(100);
    private static readonly ResourceId _ignored = ResourceId.Vm(101);

    private readonly ManualTime _time = new();
    private readonly Guests _guests = new(_web, _ignored);
    private readonly MigrationDeadline _migrations = new();
    private readonly List<object> _asked = [];
    private readonly List<string> _told = [];

    [Theory]
    [InlineData(LeaveKind.Reboot)]
    [InlineData(LeaveKind.Shutdown)]
    internal async Task The_node_is_evacuated_first_and_its_remaining_guests_are_then_shut_down(LeaveKind kind)
    {
        var shutdown = Begin(kind, isArmed: true, question => question is Submit ? new CommandAccepted(7) : Status());
        Assert.False(shutdown.IsCompleted);
        Assert.Empty(_guests.Stopped);
        Assert.Equal(new BeginLeave(_node, kind), Assert.IsType<Submit>(_asked[0]).Command);

        _guests.Living.Remove(_web);
        _time.Advance(TimeSpan.FromSeconds(1));
        await shutdown;
        Assert.Equal([_ignored], _guests.Stopped);
        Assert.False(_migrations.HasExpired);
    }

    [Fact]
    public async Task A_guest_that_cannot_be_evacuated_delays_the_host_for_a_limited_time()
    {
        var shutdown = Begin(LeaveKind.Reboot, isArmed: true, question => question is Submit ? new CommandAccepted(7) : Status());
        _time.Advance(HostShutdown.Limit - _stopWithin - TimeSpan.FromSeconds(2));
        Assert.False(shutdown.IsCompleted);
        Assert.Empty(_guests.Stopped);
        Assert.True(_migrations.HasExpired);

        _time.Advance(TimeSpan.FromSeconds(3));
        Assert.True(shutdown.IsCompleted);
        await shutdown;
        Assert.Equal([_web, _ignored], _guests.Stopped);
    }

    [Fact]
    public void Migrations_end_while_there_is_time_to_relocate()
    {
        _ = Begin(LeaveKind.Reboot, isArmed: true, question =>
        {
            if (question is Submit)
                return new CommandAccepted(7);
            _time.Advance(HostShutdown.Limit - _stopWithin - TimeSpan.FromMinutes(2));
            return Status();
        });

        Assert.True(_migrations.HasExpired);
        Assert.Empty(_guests.Stopped);
    }

    [Theory]
    [InlineData(-1, 0)]
    [InlineData(0, 1)]
    public void A_backup_that_outlasts_its_limit_is_aborted_so_that_its_guest_can_migrate(int seconds, int aborted)
    {
        _ = Begin(LeaveKind.Reboot, isArmed: true, question =>
        {
            if (question is Submit)
                return new CommandAccepted(7);
            _time.Advance(HostShutdown.JobLimit + TimeSpan.FromSeconds(seconds));
            return Status();
        });

        Assert.Equal(Enumerable.Repeat(_web, aborted), _guests.Aborted);
        Assert.Equal(aborted, _told.Count(text => text.Contains("a backup of vm:100", StringComparison.Ordinal)));
        Assert.False(_migrations.HasExpired);
        Assert.Empty(_guests.Stopped);
    }

    [Fact]
    public async Task Without_a_CRM_the_node_shuts_its_guests_down_itself()
    {
        await Begin(LeaveKind.Shutdown, isArmed: true, _ => throw new TimeoutException());
        Assert.Equal([_web, _ignored], _guests.Stopped);
        Assert.Contains("no CRM answers", _told[^1], StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_disarmed_cluster_is_not_asked()
    {
        await Begin(LeaveKind.Shutdown, isArmed: false, _ => throw new InvalidOperationException());
        Assert.Equal([_web, _ignored], _guests.Stopped);
    }

    [Fact]
    public async Task A_node_without_guests_holds_nothing_up()
    {
        _guests.Living.Clear();
        await Begin(LeaveKind.Reboot, isArmed: true, _ => throw new InvalidOperationException());
        Assert.Empty(_told);
    }

    [Theory]
    [InlineData("migrating", "pve1")]
    [InlineData("migrating", "pve2")]
    [InlineData("relocating", "pve1")]
    [InlineData("stopping", "pve1")]
    public async Task The_host_waits_for_an_order_whose_process_has_ended_already(string actual, string owner)
    {
        var status = Status() with { Resources = [new(_web, "web", "started", actual, new NodeName(owner), "")] };
        var shutdown = Begin(LeaveKind.Reboot, isArmed: true, question =>
        {
            _guests.Living.Clear();
            return question is Submit ? new CommandAccepted(7) : status;
        });
        Assert.False(shutdown.IsCompleted);

        status = Status();
        _time.Advance(TimeSpan.FromSeconds(1));
        await shutdown;
    }

    [Fact]
    public async Task The_slowest_guest_of_this_node_sets_the_time_for_shutting_down()
    {
        var boot = new Boot(_node, new BootId("b"));
        ResourceRecord Guest(int number, int memoryMib, TimeSpan? timeout, bool isHere) => new(
            new ResourceDefinition(ResourceId.Vm(number), Guid.Empty, "", memoryMib, 1, []) { StopTimeout = timeout },
            RequestedState.Started,
            ActualState.Started)
        {
            Owner = isHere ? new Session(boot, 1) : null,
        };
        var known = new ResourceReply([Guest(1, 65536, null, true), Guest(2, 512, TimeSpan.FromHours(1), false)], [], []);
        var shutdown = new HostShutdown(_node, (_, _) => Task.FromResult<object>(known), _guests, _time, _told.Add);

        Assert.Equal(TimeSpan.FromSeconds(188), await shutdown.LongestStopAsync(GuestTimeouts.Shutdown));
    }

    [Fact]
    public async Task A_host_sends_its_disks_after_the_stops_and_only_within_the_limit()
    {
        var stopped = new TaskCompletionSource<int>();
        var shutdown = new HostShutdown(_node, (_, _) => Task.FromResult<object>(Status()), _guests, _time, _told.Add)
        {
            SendDisks = _ =>
            {
                stopped.SetResult(_guests.Stopped.Count);
                return new TaskCompletionSource().Task;
            },
        }.AwaitAsync(LeaveKind.Shutdown, isArmed: false, _stopWithin, _migrations);

        Assert.Equal(2, await stopped.Task);
        Assert.False(shutdown.IsCompleted);
        _time.Advance(HostShutdown.Limit);
        await shutdown;
    }

    private Task Begin(LeaveKind kind, bool isArmed, Func<object, object> answer) => new HostShutdown(
        _node,
        (question, _) =>
        {
            _asked.Add(question);
            return Task.FromResult(answer(question));
        },
        _guests,
        _time,
        _told.Add).AwaitAsync(kind, isArmed, _stopWithin, _migrations);

    private static StatusReply Status() => new()
    {
        AnsweredBy = _node,
        Resources = [new(_web, "web", "started", "started", _node, ""), new(_ignored, "db", "ignored", "started", _node, "")],
    };

    private sealed class Guests(params ResourceId[] living) : IVmHost, IOperationAbort
    {
        public List<ResourceId> Living { get; } = [.. living];

        public List<ResourceId> Stopped { get; } = [];

        public List<ResourceId> Aborted { get; } = [];

        public bool IsGateOpen => true;

        public Task<GuestOperation?> AbortOperationAsync(ResourceId id)
        {
            Aborted.Add(id);
            return Task.FromResult<GuestOperation?>(new(OperationKind.Backup, "a backup"));
        }

        public Task<IReadOnlyList<RunningGuest>> ListAsync(CancellationToken cancellationToken = default) =>
            Task.FromResult<IReadOnlyList<RunningGuest>>([.. Living.Select(id => new RunningGuest($"vm-{id.Number}", Guid.Empty, 1, RunState.Running))]);

        public Task<StopOutcome> StopAsync(ResourceId id, TimeSpan timeout, CancellationToken cancellationToken = default)
        {
            Stopped.Add(id);
            return Task.FromResult(new StopOutcome(StopVerdict.Stopped, ""));
        }

        public Task<HypervisorCapabilities> CapabilitiesAsync(CancellationToken cancellationToken = default) => throw new NotSupportedException();

        public bool OpenGate(TimeSpan until) => throw new NotSupportedException();

        public Task<GateClosed> CloseGateAsync(
            string reason, TimeSpan timeout, IReadOnlySet<ResourceId>? spared = null) =>
            throw new NotSupportedException();

        public Task<StartOutcome> StartAsync(VmDefinition definition, Token token, CancellationToken cancellationToken = default) => throw new NotSupportedException();

        public Task SettleAsync() => throw new NotSupportedException();

        public Task<StopOutcome> KillAsync(ResourceId id, CancellationToken cancellationToken = default) => throw new NotSupportedException();

        public IDisposable Watch(Action<GuestExit> onExit) => throw new NotSupportedException();
    }
}
