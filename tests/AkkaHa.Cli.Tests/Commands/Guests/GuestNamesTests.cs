using AkkaHa.Core.Model;
using AkkaHa.Node.Answers;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cli.Tests.Commands.Guests;

public sealed class GuestNamesTests
{
    private static readonly ResourceStatus[] _guests =
        [Guest(1, "web"), Guest(2, "Web"), Guest(3, "db"), Guest(4, "db")];

    [Fact]
    public void A_name_must_match_exactly()
    {
        Assert.Equal(ResourceId.Vm(2), GuestLookup.Find(_guests, "Web"));
        Assert.Null(GuestLookup.Find(_guests, "we"));
    }

    [Fact]
    public void An_ambiguous_name_is_refused_with_the_ids()
    {
        var error = Assert.Throws<FormatException>(() => GuestLookup.Find(_guests, "db"));

        Assert.Contains("vm:3 or vm:4", error.Message, StringComparison.Ordinal);
    }

    private static ResourceStatus Guest(int number, string name) =>
        new(ResourceId.Vm(number), name, "started", "started", null, "");
}
