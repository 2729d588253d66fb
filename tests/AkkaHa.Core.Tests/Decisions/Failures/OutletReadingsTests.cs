using System.Collections.Immutable;
using AkkaHa.Core.Decisions.Failures;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Core.State.Nodes;

namespace AkkaHa.Core.Tests.Decisions.Failures;

/// <summary>pve1 has switched the outlet of pve2 off, and has read it off at 100 s.</summary>
public sealed class OutletReadingsTests
{
    private static readonly NodeName _pve2 = new("pve2");
    private static readonly NodeName _pve3 = new("pve3");
    private static readonly FenceReading _off = new(IsOff: true, IsOn: false, "off");

    private FenceTask _task = new(new FenceAttempt(new Boot(_pve2, new BootId("boot-2")), 20, true), 19);
    private FenceOperation _pursuit = new(new NodeName("pve1"), _pve2, [["pdu"]], TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(30)) { Outlets = ["pdu"] };

    public OutletReadingsTests() => Assert.False(IsProvenAt(100, _off));

    [Fact]
    public void An_outlet_that_still_reads_off_after_three_seconds_is_a_proof()
    {
        Assert.Empty(_pursuit.Proceed(At(102.9), TimeSpan.MaxValue).Steps);
        Assert.IsType<FenceStep.Read>(Assert.Single(_pursuit.Proceed(At(103), TimeSpan.MaxValue).Steps));
        Assert.True(IsProvenAt(103, _off));
    }

    [Fact]
    public void An_on_reading_restarts_the_wait_for_an_outlet()
    {
        Assert.False(IsProvenAt(103, new FenceReading(IsOff: false, IsOn: true, "on")));
        Assert.False(IsProvenAt(105, _off));
        Assert.True(IsProvenAt(108, _off));
    }

    [Fact]
    public void The_outlet_of_another_lost_node_must_read_off_for_the_same_time()
    {
        _task = _task with { Lost = [_pve3] };
        Assert.False(IsProvenAt(103, _off, _pve3));
        Assert.True(IsProvenAt(106, _off, _pve3));
    }

    private FenceView At(double seconds) => new(TimeSpan.FromSeconds(seconds), _task, [null], [[]]);

    private bool IsProvenAt(double seconds, FenceReading word, params ImmutableSortedSet<NodeName> othersOff)
    {
        (_pursuit, var steps) = _pursuit.Proceed(At(seconds), TimeSpan.MaxValue).Next.WasRead(0, new PowerEvidence(_pve2, [word]), othersOff, At(seconds));
        return steps.Exists(step => step is FenceStep.Prove);
    }
}
