using System.Collections.Immutable;
using AkkaHa.Cluster.Gateway;
using AkkaHa.Core.Model;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cluster.Tests.Gateway;

/// <summary>What pve1 says of guests while it hears no CRM.</summary>
public sealed class StaleGuestStatusTests
{
    private static readonly ResourceStatus _here = new(ResourceId.Vm(100), "web", "started", "started", TestNode.Pve1, "");

    [Fact]
    public void A_guest_that_runs_here_is_known_to_run() => Assert.Equal(_here, Told(_here, GuestState.Running));

    [Fact]
    public void One_that_has_come_here_since_is_known_to_be_here() => Assert.Equal(TestNode.Pve1, Told(_here with { Node = TestNode.Pve2 }, GuestState.Running).Node);

    [Fact]
    public void One_that_the_node_has_ended_is_not_said_to_run()
    {
        var told = Told(_here, GuestState.Failed, "the lease ended");

        Assert.Equal("unknown", told.Actual);
        Assert.StartsWith("no longer running on pve1 (the lease ended); it may be running on another node", told.Reason, StringComparison.Ordinal);
    }

    [Fact]
    public void One_on_another_node_is_told_as_it_was_and_said_to_be_old()
    {
        var told = Told(_here with { Node = TestNode.Pve2 }, null);

        Assert.Equal(("started", TestNode.Pve2, "last state known to pve1, may be outdated"), (told.Actual, told.Node, told.Reason));
    }

    [Fact]
    public void Where_the_manager_does_not_answer_all_of_it_is_old() =>
        Assert.Contains("last state known to", StaleGuestStatus.Update(_here, TestNode.Pve1, null).Reason, StringComparison.Ordinal);

    private static ResourceStatus Told(ResourceStatus remembered, GuestState? state, string? reason = null)
    {
        var guests = ImmutableSortedDictionary<ResourceId, GuestReport>.Empty;
        return StaleGuestStatus.Update(remembered, TestNode.Pve1, state is { } known ? guests.Add(remembered.Id, new GuestReport(remembered.Id, Guid.Empty, known, Token.None, reason)) : guests);
    }
}
