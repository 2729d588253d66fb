using AkkaHa.Core.Membership;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.Tests.Membership;

public sealed class ReachabilityTests
{
    private static readonly TimeSpan Start = TimeSpan.FromMinutes(5);

    [Fact]
    public void A_member_without_heartbeats_is_reachable_while_its_node_answers_probes()
    {
        var hearing = default(Reachability).Next(hasHeartbeats: true, answers: false, Start).Next(hasHeartbeats: false, answers: true, Start);
        Assert.True(hearing.IsReachable);
        Assert.False(hearing.Next(hasHeartbeats: false, answers: false, Start).IsReachable);
    }

    [Fact]
    public void The_grace_of_a_stalled_stream_expires_and_brief_silence_does_not_renew_it()
    {
        var hearing = default(Reachability).Next(hasHeartbeats: false, answers: true, Start);
        hearing = hearing.Next(hasHeartbeats: false, answers: false, Start + (Reachability.StallLimit / 2));
        hearing = hearing.Next(hasHeartbeats: false, answers: true, Start + (Reachability.StallLimit / 2));
        Assert.True(hearing.IsReachable);
        Assert.False(hearing.Next(hasHeartbeats: false, answers: true, Start + Reachability.StallLimit).IsReachable);
    }

    [Theory]
    [InlineData(true, false, true)]
    [InlineData(true, true, false)]
    [InlineData(false, false, false)]
    public void A_node_counts_as_responding_only_while_no_probe_is_missed(bool hasAnswered, bool isMissing, bool isAnswering) =>
        Assert.Equal(isAnswering, Reachability.IsAnswering(hasAnswered, isMissing));

    [Fact]
    public void A_member_that_others_do_not_hear_is_silent_only_if_this_node_does_not_hear_it_either()
    {
        NodeName pve2 = new("pve2"), pve3 = new("pve3"), pve4 = new("pve4");
        Assert.Equal([pve3], Reachability.Silent([pve2, pve3], [new(pve2, new Reachability(true, Start)), new(pve3, default), new(pve4, default)]));
    }

    [Fact]
    public void New_heartbeats_reset_the_state()
    {
        var hearing = default(Reachability).Next(hasHeartbeats: false, answers: true, Start).Next(hasHeartbeats: true, answers: true, Start + Reachability.StallLimit);
        Assert.True(hearing.Next(hasHeartbeats: false, answers: true, Start + Reachability.StallLimit).IsReachable);
    }
}
