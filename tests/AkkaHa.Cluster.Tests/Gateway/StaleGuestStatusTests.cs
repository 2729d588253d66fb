using System.Collections.Immutable;
using AkkaHa.Cluster.Gateway;
using AkkaHa.Core.Model;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cluster.Tests.Gateway;

/// <summary>What pve1 reports about guests while it cannot reach a CRM.</summary>
public sealed class StaleGuestStatusTests
{
    private static readonly ResourceStatus _here = new(ResourceId.Vm(100), "web", "started", "started", TestNode.Pve1, "");

    [Fact]
    public void A_local_guest_is_shown_as_running() => Assert.Equal(_here, Told(_here, GuestState.Running));

    [Fact]
    public void A_guest_that_has_since_moved_here_is_shown_here() =>
        Assert.Equal(TestNode.Pve1, Told(_here with { Node = TestNode.Pve2 }, GuestState.Running).Node);

    [Fact]
    public void A_guest_that_the_node_has_stopped_is_not_shown_as_running()
    {
        var told = Told(_here, GuestState.Failed, "the lease ended");

        Assert.Equal("unknown", told.Actual);
        Assert.StartsWith("no longer running on pve1 (the lease ended); it may be running on another node", told.Reason, StringComparison.Ordinal);
    }

    [Fact]
    public void A_guest_on_another_node_is_shown_with_its_last_state_and_marked_stale()
    {
        var told = Told(_here with { Node = TestNode.Pve2 }, null);

        Assert.Equal(("started", TestNode.Pve2, "last state known to pve1, may be outdated"), (told.Actual, told.Node, told.Reason));
    }

    [Fact]
    public void Everything_is_stale_if_the_local_manager_does_not_answer() =>
        Assert.Contains("last state known to", StaleGuestStatus.Update(_here, TestNode.Pve1, null).Reason, StringComparison.Ordinal);

    private static ResourceStatus Told(ResourceStatus remembered, GuestState? state, string? reason = null)
    {
        var guests = ImmutableSortedDictionary<ResourceId, GuestReport>.Empty;
        return StaleGuestStatus.Update(remembered, TestNode.Pve1, state is { } known ? guests.Add(remembered.Id, new GuestReport(remembered.Id, Guid.Empty, known, Token.None, reason)) : guests);
    }
}
