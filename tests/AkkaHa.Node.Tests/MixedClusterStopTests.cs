using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Problems;
using AkkaHa.Core.State;
using AkkaHa.Protocol.Operator;
using AkkaHa.TestSupport;

namespace AkkaHa.Node.Tests;

public sealed class MixedClusterStopTests : IDisposable
{
    private const long OwnDisarming = 7;

    private static readonly NodeName _node = new("pve1");

    private readonly string _file = Path.GetTempFileName();
    private readonly ManualTime _time = new();
    private readonly List<bool> _orders = [];
    private long? _leaseFreeSince;
    private bool _isOtherMember = true;

    private MixedClusterStop Daemon => new(_node, _file, () => _leaseFreeSince, _time);

    public void Dispose() => File.Delete(_file);

    [Fact]
    public async Task The_next_daemon_arms_the_cluster_once_and_only_when_no_other_daemon_is_missing()
    {
        await Daemon.DisarmAsync(Answer);
        _isOtherMember = false;

        var arming = Daemon.ArmAsync(Answer, CancellationToken.None);
        Assert.Equal([false], _orders);
        _isOtherMember = true;
        _time.Advance(TimeSpan.FromSeconds(1));
        await arming;
        await Daemon.ArmAsync(Answer, CancellationToken.None);

        Assert.Equal([false, true], _orders);
    }

    [Fact]
    public async Task A_cluster_that_an_operator_has_disarmed_since_stays_disarmed()
    {
        await Daemon.DisarmAsync(Answer);
        _leaseFreeSince = OwnDisarming + 2;

        await Daemon.ArmAsync(Answer, CancellationToken.None);

        Assert.Equal([false], _orders);
    }

    private Task<object> Answer(object request, TimeSpan timeout)
    {
        if (request is Submit { Command: SetArmed order })
        {
            _orders.Add(order.Armed);
            _leaseFreeSince ??= OwnDisarming;
            return Task.FromResult<object>(new CommandAccepted(OwnDisarming));
        }

        var status = new StatusReply
        {
            AnsweredBy = _node,
            IsQuorate = true,
            Nodes = [new(new("pve2"), "online", "boot", "", _isOtherMember, _isOtherMember, "", IsCrm: false)],
        };
        return Task.FromResult<object>(status.WithFindings([new(ProblemKinds.Disarmed, Problem.WholeCluster, "disarmed")]));
    }
}
