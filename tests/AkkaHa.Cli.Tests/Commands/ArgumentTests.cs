using AkkaHa.Cli.Commands;
using AkkaHa.Cli.Commands.Guests;
using AkkaHa.Core.Model;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cli.Tests.Commands;

public sealed class ArgumentTests
{
    [Fact]
    public void A_newly_added_guest_is_not_shown_as_recovering()
    {
        var added = new ResourceStatus(ResourceId.Vm(100), "", "started", "recovery", null, "pve1 is asked whether it runs there already");

        Assert.Equal("vm:100: waits for a node (pve1 is asked whether it runs there already)", WaitOption.Progress(added));
    }

    [Theory]
    [InlineData("yes", true)]
    [InlineData("0", false)]
    public void Booleans_accept_the_usual_spellings(string text, bool isOn) => Assert.Equal(isOn, Input.OnOff(text, "--failback"));

    [Theory]
    [InlineData("pve1", 1)]
    [InlineData("pve1=2", 2)]
    public void A_node_of_a_group_has_a_priority(string text, int priority) => Assert.Equal(new(new NodeName("pve1"), priority), Input.Member(text));

    [Theory]
    [InlineData("pve1:2")]
    [InlineData("pve1=high")]
    [InlineData("pve1=")]
    [InlineData("pve1/2")]
    [InlineData("=")]
    public void An_invalid_value_is_reported_with_the_accepted_forms(string text)
    {
        var error = Assert.Throws<FormatException>(() => Input.Member(text)).Message;

        Assert.Contains($"'{text}'", error, StringComparison.Ordinal);
        Assert.Contains("expected NODE or NODE=PRIORITY, such as pve1=1 pve2=2", error, StringComparison.Ordinal);
        // There the order is the other way round.
        Assert.Equal(text.Contains(':', StringComparison.Ordinal), error.Contains("akkaha groupadd", StringComparison.Ordinal));
    }
}
