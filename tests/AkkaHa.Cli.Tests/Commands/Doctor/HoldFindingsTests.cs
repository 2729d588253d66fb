using AkkaHa.Cli.Commands.Doctor;
using AkkaHa.Core.Leases;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Fencing.Hold;

namespace AkkaHa.Cli.Tests.Commands.Doctor;

public sealed class HoldFindingsTests
{
    private static readonly ResourceId _vm = ResourceId.Vm(101);
    private static readonly HoldCheck _holdable = new(null, [], UsesCeph: true);

    [Fact]
    public void Each_guest_that_cannot_be_held_is_named_with_the_reason()
    {
        var state = State(
            holds: true, isAllowed: true, _vm, ResourceId.Vm(102), ResourceId.Vm(103), ResourceId.Parse("ct:200"));
        var checks = new Dictionary<ResourceId, HoldCheck>
        {
            [_vm] = _holdable,
            [ResourceId.Parse("ct:200")] = _holdable,
            [ResourceId.Vm(102)] = _holdable with { Obstacle = "it has the host device /dev/vfio/12" },
        };

        var texts = HoldFindings.Of(state, checks, null).Select(finding => finding.Text).Order(StringComparer.Ordinal);

        Assert.Collection(
            texts,
            text => Assert.Matches("^vm:102 cannot be held.*/dev/vfio/12", text),
            text => Assert.Matches("^vm:103 cannot be held.*no process", text));
    }

    [Theory]
    [InlineData(true, true, null, "All guests of this node can be held")]
    [InlineData(true, true, "the kernel does not support nftables", "does not support nftables")]
    [InlineData(false, true, null, "until its next reboot")]
    [InlineData(false, false, null, "no permit to hold")]
    public void A_node_that_cannot_hold_says_why(bool holds, bool isAllowed, string? filterProblem, string text)
    {
        var checks = new Dictionary<ResourceId, HoldCheck> { [_vm] = _holdable };

        var finding = Assert.Single(HoldFindings.Of(State(holds, isAllowed, _vm), checks, filterProblem));

        Assert.Contains(text, finding.Text, StringComparison.Ordinal);
        Assert.Equal(!holds || filterProblem is not null, finding.IsOpen);
    }

    private static FreezeState State(bool holds, bool isAllowed, params ResourceId[] guests)
    {
        var limit = TimeSpan.FromMinutes(holds ? 15 : 0);
        var terms = new FreezeTerms(1, true, TimeSpan.FromSeconds(7), []) { HoldLimit = limit };
        var session = new Session(new Boot(new NodeName("pve1"), new BootId("b1")), 1);
        return new FreezeState(terms).Accept(
            new FreezePermit(session, Guid.Empty, new(1, 1), terms, 1, [.. guests]) { AllowsHold = isAllowed });
    }
}
