using AkkaHa.Core.Decisions.Crm;
using AkkaHa.Core.Model;
using AkkaHa.Core.Tests.Decisions.Placement;

namespace AkkaHa.Core.Tests.Decisions.Crm;

public sealed class GuestSelectionTests
{
    [Theory]
    [InlineData(true, false, 0, "pve1", null)]
    [InlineData(false, true, 1, "pve2", null)]
    [InlineData(true, true, 1, "pve1", nameof(ChoiceObstacle.RunsTwice))]
    [InlineData(false, false, 0, "pve1", nameof(ChoiceObstacle.DefinedTwice))]
    [InlineData(false, false, 2, "pve2", null)]
    public void The_running_copy_is_chosen_or_else_the_one_that_is_meant(
        bool runsOnFirst, bool runsOnSecond, int on, string node, string? obstacle)
    {
        var selection = new GuestSelection([Copy(1, "web", 1, runsOnFirst), Copy(2, "web", 1, runsOnSecond)], [], []);

        var choice = Assert.Single(selection.ChooseAll(on > 0 ? Cluster.Node(on) : null));

        Assert.Equal((node, obstacle), (choice.Copy.Node.Value, choice.Obstacle?.ToString()));
    }

    [Theory]
    [InlineData("web", 2)]
    [InlineData("renamed", 1)]
    public void Copies_with_one_name_or_one_UUID_are_one_guest(string name, int uuid)
    {
        var selection = new GuestSelection([Copy(1, "web", 1, runs: false), Copy(2, name, uuid, runs: true)], [], []);

        Assert.Equal(Cluster.Node(2), Assert.Single(selection.ChooseAll()).Copy.Node);
    }

    [Fact]
    public void A_guest_that_is_off_is_not_added_unasked_while_a_silent_node_may_run_it()
    {
        var copy = Copy(1, "web", 1, runs: false);
        var selection = new GuestSelection([copy], [Cluster.Node(3)], []);

        Assert.Equal(ChoiceObstacle.MayRunUnseen, selection.Choose(copy).Obstacle);
        Assert.Null(selection.Choose(copy, on: copy.Node).Obstacle);
    }

    [Fact]
    public void Guests_keep_their_states_and_get_ids_that_no_resource_and_no_other_guest_has()
    {
        var cluster = new Cluster(3).Add(100);
        var numbered = new FoundGuest("vm-101", Cluster.Definition(101)) { HasId = true };
        var selection = new GuestSelection(
            [Copy(1, "db", 1, runs: false), new(Cluster.Node(1), numbered), Copy(2, "web", 2, runs: true)],
            [],
            cluster.State.Resources.Values);

        var added = selection.ChooseAll().Select(choice => selection.Addition(choice.Copy));

        Assert.Equal(
            [(102, RequestedState.Stopped), (101, RequestedState.Started), (103, RequestedState.Started)],
            added.Select(add => (add.Definition.Id.Number, add.Requested)));
    }

    private static FoundCopy Copy(int node, string name, int uuid, bool runs) =>
        new(Cluster.Node(node), new FoundGuest(name, Cluster.Definition(uuid)) { IsOff = !runs });
}
