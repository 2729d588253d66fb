using System.Net;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Problems;
using AkkaHa.Devices.Linux.Network;

namespace AkkaHa.Devices.Tests.Linux.Network;

public sealed class LinkGradesTests
{
    private const int ProbesPerSecond = 10;

    private static readonly IPEndPoint Peer = new(IPAddress.Loopback, 4400);

    private readonly LinkGrades _grades = new();
    private readonly PriorityQueue<ulong, (double At, ulong Number)> _answers = new();
    private readonly Random _random = new(1);
    private int _tick;

    private Problem? Problem =>
        _grades.ProblemOf(Peer, Real.Pve1, new NodeName("pve2"), "link", TimeSpan.FromSeconds(Now));

    private double Now => (double)_tick / ProbesPerSecond;

    [Theory]
    [InlineData(0.1)]
    [InlineData(0.4)]
    [InlineData(0.7)]
    public void Loss_is_a_problem_within_a_minute_for_as_long_as_it_lasts(double eachWay)
    {
        double? Lossy(double sent) => _random.NextDouble() < eachWay || _random.NextDouble() < eachWay ? null : sent;

        Run(45, Lossy);
        Assert.Contains("the link between pve1 and pve2 loses frames", Problem?.Text, StringComparison.Ordinal);
        Assert.Equal([LinkGrade.Degraded], Run(3600, Lossy));

        Run(15, sent => sent);
        Assert.Null(Problem);
    }

    [Fact]
    public void A_full_queue_makes_a_link_slow_until_it_has_drained()
    {
        Run(6, sent => sent + 1.2);
        Assert.Equal(LinkGrade.Degraded, _grades.Of(Peer));
        Assert.Null(Problem);

        Run(20, sent => sent + 1.2);
        Assert.Contains("the link between pve1 and pve2 is slow", Problem?.Text, StringComparison.Ordinal);
        Assert.InRange(_grades.DelayOf(Peer).TotalSeconds, 1.1, 1.4);

        Run(6, sent => sent);
        Assert.Equal(LinkGrade.Sound, _grades.Of(Peer));
        Assert.Equal(TimeSpan.Zero, _grades.DelayOf(Peer));
    }

    [Theory]
    [InlineData(0.5)]
    [InlineData(2)]
    [InlineData(10)]
    [InlineData(60)]
    public void A_host_that_keeps_stalling_does_not_degrade_its_link(double stall) =>
        Assert.Equal([LinkGrade.Sound], Run(400, sent => Math.Ceiling(sent / stall) * stall));

    [Fact]
    public void Neither_outages_nor_a_rare_loss_degrade_a_link()
    {
        Assert.Equal([LinkGrade.Sound], Run(600, sent => sent % 60 < 50 ? null : sent));
        Assert.Equal([LinkGrade.Sound], Run(3600, sent => _random.NextDouble() < 0.005 ? null : sent));
    }

    [Fact]
    public void A_duplicate_is_an_answer_and_a_number_that_was_never_sent_is_none()
    {
        Run(1, sent => sent);

        Assert.True(_grades.OnAnswer(Peer, isLarge: false, 0, TimeSpan.FromSeconds(Now)));
        Assert.False(_grades.OnAnswer(Peer, isLarge: false, ProbesPerSecond, TimeSpan.FromSeconds(Now)));
    }

    /// <summary>Probes for a while, and returns the grades that the link has had.</summary>
    /// <param name="seconds">How long.</param>
    /// <param name="answeredAt">When a probe that is sent at a time is answered; null if it is lost.</param>
    private HashSet<LinkGrade> Run(int seconds, Func<double, double?> answeredAt)
    {
        HashSet<LinkGrade> grades = [];
        for (var end = _tick + (seconds * ProbesPerSecond); _tick < end; _tick++)
        {
            var number = _grades.Ask(Peer, isLarge: false, TimeSpan.FromSeconds(Now));
            if (answeredAt(Now) is { } at)
                _answers.Enqueue(number, (at, number));
            while (_answers.TryPeek(out _, out var next) && next.At <= Now)
                _grades.OnAnswer(Peer, isLarge: false, _answers.Dequeue(), TimeSpan.FromSeconds(Now));
            grades.Add(_grades.Of(Peer));
        }

        return grades;
    }
}
