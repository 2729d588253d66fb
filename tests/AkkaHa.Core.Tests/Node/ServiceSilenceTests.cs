using AkkaHa.Core.Model;
using AkkaHa.Core.Node;

namespace AkkaHa.Core.Tests.Node;

/// <summary>Services are polled every 4 s. If a node may stall for 2 s, they may be silent for 20 s.</summary>
public sealed class ServiceSilenceTests
{
    private ServiceSilence<string> _silence = new(Seconds(0), ServiceSilence.LimitOf(Seconds(2)));

    [Fact]
    public void A_hung_shared_service_restarts_all_services()
    {
        Answer("manager", WatchedService.Lrm, 0);
        Answer("replica", WatchedService.Replica, 0);

        Assert.Equal([], LookUntil(16));
        Assert.Equal(
        [
            "pve1: the replica of the state log (replica) is hung and has processed no message for 20 s; restarting this node's services; its guests keep running",
            "pve1: the LRM (manager) is hung and has processed no message for 20 s; restarting this node's services; its guests keep running",
        ], LookUntil(20));
    }

    [Fact]
    public void A_hung_service_of_a_single_guest_or_node_is_only_reported_once()
    {
        Answer("vm-100", WatchedService.Resource, 0);
        Answer("pve2-7", WatchedService.Fencing, 2);

        Assert.Equal(["pve1: a resource actor (vm-100) is hung and has processed no message for 20 s; its orders are delayed; restart this node's daemon if this persists"], LookUntil(20));
        Assert.Equal(["pve1: a fencing actor (pve2-7) is hung and has processed no message for 22 s; its orders are delayed; restart this node's daemon if this persists"], LookUntil(40));
    }

    [Fact]
    public void A_service_that_hangs_again_after_an_answer_is_reported_again()
    {
        Answer("acting", WatchedService.Crm, 0);
        Assert.Single(LookUntil(20));

        Answer("acting", WatchedService.Crm, 21);

        Assert.Single(LookUntil(44));
    }

    [Fact]
    public void A_stall_of_the_watcher_itself_is_not_a_hang()
    {
        Answer("acting", WatchedService.Crm, 0);
        Assert.Empty(_silence.Look(Seconds(60)).Hung);
    }

    [Fact]
    public void A_stopped_service_is_not_hung()
    {
        Answer("acting", WatchedService.Crm, 0);
        _silence = _silence.Forget("acting");
        Assert.Equal([], LookUntil(40));
    }

    [Theory]
    [InlineData(2, 20, 30)]
    [InlineData(6, 20, 30)]
    [InlineData(20, 60, 90)]
    public void A_host_that_may_stall_for_long_gets_a_longer_silence_limit(int tolerance, int limit, int lostAfter) =>
        Assert.Equal(
            (Seconds(limit), Seconds(lostAfter)),
            (ServiceSilence.LimitOf(Seconds(tolerance)), ServiceSilence.LostAfter(Seconds(tolerance), TimeSpan.Zero)));

    private void Answer(string service, WatchedService kind, int second) => _silence = _silence.Answer(service, kind, Seconds(second)).Next;

    private List<string> LookUntil(int end)
    {
        List<string> told = [];
        for (var now = _silence.LookedAt + ServiceSilence.Interval; now <= Seconds(end); now += ServiceSilence.Interval)
        {
            (_silence, var hung) = _silence.Look(now);
            told.AddRange(hung.Select(s => s.Describe(new NodeName("pve1"), s.Service)));
        }

        return told;
    }

    private static TimeSpan Seconds(int seconds) => TimeSpan.FromSeconds(seconds);
}
