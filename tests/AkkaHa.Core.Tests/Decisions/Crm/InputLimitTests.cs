using AkkaHa.Core.Decisions.Crm;
using AkkaHa.Core.Log;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Core.Tests.Decisions.Placement;

namespace AkkaHa.Core.Tests.Decisions.Crm;

public sealed class InputLimitTests
{
    private static readonly ResourceDefinition _guest = Cluster.Definition(1);
    private readonly Cluster _cluster = new(3);

    [Fact]
    public void A_guest_past_a_limit_is_refused_with_the_name_of_the_field()
    {
        GuestHardware Arguments(int count, int length) =>
            new() { ExtraArguments = [.. Enumerable.Repeat(new string('x', length), count)] };
        (ResourceDefinition Guest, string Reason)[] cases =
        [
            (_guest with { Name = new('x', 256) }, "its name is longer than 255 characters"),
            (_guest with { Name = "a\nb" }, "its name has a line break or another control character"),
            (_guest with { Name = "a\e[2J" }, "its name has a line break or another control character"),
            (_guest with { Disks = [new("nfs", new('x', 4097))] }, "a disk's path is longer than 4096 characters"),
            (_guest with { Hardware = Arguments(257, 1) }, "it has more than 256 extra arguments"),
            (_guest with { Hardware = Arguments(17, 4096) }, "it has more than 65536 characters of text"),
        ];

        Assert.All(cases, c => Assert.Equal($"vm:1: {c.Reason}.", Refusal(new AddResource(c.Guest, default))));
        Assert.Null(Refusal(new AddResource(_guest with { Name = new('ü', 255) }, default)));
    }

    [Fact]
    public void A_guest_that_was_stored_with_a_longer_name_runs_and_can_still_be_changed()
    {
        var old = _guest with { Name = new string('x', 900_000) + "\n" };

        Assert.NotNull(_cluster.Add(1, old).Run().Where(1));

        Assert.Null(Refusal(new SetResource(old with { Priority = 3 })));
        Assert.Null(Refusal(new SetResource(old with { Name = "web" })));
        Assert.NotNull(Refusal(new SetResource(old with { Name = new('y', 900_000) })));
    }

    [Fact]
    public void A_reason_is_one_line_of_bounded_length()
    {
        Assert.NotNull(Refusal(new SetArmed(false, new('x', 4097))));
        Assert.NotNull(Refusal(new SetArmed(false, "a\u202Eb")));
        Assert.Null(Refusal(new SetArmed(false, new('x', 4096))));
    }

    [Fact]
    public void At_the_limit_a_group_can_be_changed_and_none_added()
    {
        var groups = Enumerable.Range(0, InputLimits.MaxEntries).Select(number => Cluster.Group($"g{number}", (1, 1)));
        _cluster.Change(state => state with { Groups = state.Groups.AddRange(groups.ToDictionary(g => g.Name)) });

        Assert.Contains("limit of 10000 groups", Refusal(new PutGroup(Cluster.Group("new", (1, 1)))));
        Assert.Null(Refusal(new PutGroup(Cluster.Group("g7", (2, 1)))));
    }

    private string? Refusal(LogCommand command) =>
        Submissions.Decide(_cluster.State, command, _cluster.Seen(), _cluster.Manager).Refusal;
}
