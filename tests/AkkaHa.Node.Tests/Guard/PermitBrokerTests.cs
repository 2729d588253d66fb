using AkkaHa.Core.Decisions.Guard;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Host;
using AkkaHa.Devices.Host.Hypervisors;
using AkkaHa.Node.Guard;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Node.Tests.Guard;

public sealed class PermitBrokerTests
{
    private static readonly Boot _boot = new(new NodeName("pve1"), new BootId("boot-1"));
    private static readonly CommandRefused _final = new("no") { IsInputWrong = true };
    private static readonly TimeSpan _leaseEnd = TimeSpan.FromSeconds(10);

    private readonly StoppedClock _time = new();
    private readonly Queue<object?> _answers = new();
    private TimeSpan _uptime;

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_permit_needs_the_CRM_and_a_lease(bool hasLease)
    {
        await using var host = Host();
        _uptime = hasLease ? TimeSpan.Zero : _leaseEnd;
        _answers.Enqueue(new CommandRefused("ask again"));
        _answers.Enqueue(new CommandAccepted(1));

        Assert.Equal(hasLease, await IsPermitted(Broker(host)));
    }

    [Theory]
    [InlineData(GuestExitReason.Crashed, false, false, true)]
    [InlineData(GuestExitReason.Crashed, true, false, false)]
    [InlineData(GuestExitReason.Crashed, false, true, false)]
    [InlineData(GuestExitReason.Killed, false, false, false)]
    [InlineData(GuestExitReason.MigratedAway, false, false, false)]
    public async Task Without_quorum_a_guest_restarts_only_if_the_cluster_still_places_it_here(
        GuestExitReason reason, bool endedWithLease, bool isFenced, bool isPermitted)
    {
        await using var host = Host();
        var broker = Broker(host);
        _uptime = endedWithLease ? TimeSpan.Zero : _leaseEnd;
        broker.NoteExit(new GuestExit("vm-100", Guid.Empty, 1, reason, ""));
        _uptime = _leaseEnd;
        if (isFenced)
            await host.CloseGateAsync("denied", TimeSpan.Zero);
        _answers.Enqueue(null);

        Assert.Equal(isPermitted, await IsPermitted(broker));
    }

    [Fact]
    public async Task Without_quorum_a_guest_that_Ceph_may_have_fenced_does_not_restart()
    {
        await using var host = Host();
        var broker = Broker(host, isOnCeph: true);
        _uptime = _leaseEnd;
        broker.NoteExit(new GuestExit("vm-100", Guid.Empty, 1, GuestExitReason.Crashed, ""));
        _answers.Enqueue(null);

        Assert.False(await IsPermitted(broker));
    }

    private static async Task<bool> IsPermitted(PermitBroker broker) =>
        await broker.DecideAsync(new PermitRequest(_boot, ResourceId.Vm(100), false), CancellationToken.None) is null;

    private PermitBroker Broker(VmHost host, bool isOnCeph = false) =>
        new(host, _ => Task.FromResult(_answers.TryDequeue(out var answer) ? answer : _final), _ => isOnCeph, _time);

    private VmHost Host()
    {
        var host = new VmHost(new NoHypervisor(_boot.Node), _time, () => _uptime);
        host.OpenGate(_leaseEnd);
        return host;
    }

    private sealed class StoppedClock : TimeProvider
    {
        public override long GetTimestamp() => 0;
    }
}
