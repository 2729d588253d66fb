using System.Collections.Immutable;
using AkkaHa.Core.Decisions.Guard;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Core.Tests.Decisions.Placement;

namespace AkkaHa.Core.Tests.Decisions.Starts;

/// <summary>Starts on a node whose guests have more memory than it has, as is usual with containers.</summary>
public sealed class StartInPlaceTests
{
    private const int NodeMib = 1000;

    private readonly Cluster _cluster = new(3, NodeMib);

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_crashed_guest_restarts_on_its_overcommitted_node(bool isExpendable)
    {
        _cluster.Add(1, Cluster.Definition(1) with { IsExpendable = isExpendable }, on: 1).Run();
        Fill(1);

        _cluster.Die(1, node: 1);

        Assert.Equal("pve1", _cluster.Run().Where(1));
    }

    [Theory]
    [InlineData(new[] { 1 }, "pve2")]
    [InlineData(new[] { 1, 2, 3 }, "pve1")]
    public void A_requested_start_prefers_room_and_does_not_need_it(int[] full, string node)
    {
        Fill(full);

        Assert.Equal(node, _cluster.Add(1, on: 1).Run().Where(1));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Only_admission_control_refuses_a_manual_start(bool isOn)
    {
        _cluster.Add(1, requested: RequestedState.Stopped, on: 1).Run();
        _cluster.Change(state => state with { Options = state.Options with { AdmissionControl = isOn } });
        Fill(1);

        Assert.Equal(isOn, Permit(Cluster.Vm(1), node: 1).Refusal is not null);
    }

    [Fact]
    public void No_move_takes_the_room_of_a_guest_that_waits_for_its_start()
    {
        _cluster.MigratesLive = true;
        _cluster.Add(1, Cluster.Definition(1, NodeMib), on: 1).Run();
        _cluster.Add(3, requested: RequestedState.Stopped, on: 3);
        _cluster.Add(2, Cluster.Definition(2, NodeMib) with { After = [Cluster.Vm(3)] }, on: 2).Run();
        Fill(3);

        _cluster.Give(new SetMaintenance(Cluster.Node(1), Enable: true));

        Assert.Equal("pve1", _cluster.Run().Where(1));
        Assert.NotNull(_cluster.Refusal(new MoveResource(Cluster.Vm(1), Cluster.Node(2), MoveKind.Migrate, "")));
    }

    [Fact]
    public void A_guest_that_cannot_fail_over_names_the_lack_of_memory()
    {
        _cluster.Add(1, on: 1).Run();
        Fill(1, 2, 3);

        var problem = Assert.Single(_cluster.VerdictProblems());

        Assert.Contains("MiB of memory free", problem.Text, StringComparison.Ordinal);
        _cluster.Kill(1);
        Assert.Null(_cluster.Run().Where(1));
    }

    [Fact]
    public void A_container_that_Proxmox_migrates_does_not_start_outside_its_restricted_group()
    {
        var group = Cluster.Group("two", (1, 1), (2, 1)) with { Restricted = true };
        var container = Cluster.Definition(1) with
        {
            Id = ResourceId.Parse("ct:1"),
            Group = group.Name,
            Driver = new(DriverDefinition.Proxmox) { Source = Cluster.Node(1) },
        };
        _cluster.Give(new PutGroup(group));
        _cluster.Add(1, container, on: 1).Run();
        var migrating = _cluster.Seen().Reports[Cluster.Node(1)].Guests
            .ToImmutableSortedDictionary(g => g.Key, g => g.Value with { Standstill = Standstill.PlatformTask });
        _cluster.Amend = report => report.Session.Node == Cluster.Node(1) ? report with { Guests = migrating } : report;
        Fill(2);

        Assert.Null(Permit(container.Id, node: 2).Refusal);
        var refused = Permit(container.Id, node: 3);
        Assert.True(refused.IsFinal);
        Assert.Contains("restricted to the nodes of group two", refused.Refusal, StringComparison.Ordinal);
    }

    private void Fill(params int[] nodes) =>
        Array.ForEach(nodes, node => _cluster.Foreign[Cluster.Node(node)] = new(1, NodeMib, 0));

    private PermitDecision Permit(ResourceId id, int node)
    {
        var request = new PermitRequest(_cluster.State.Nodes[Cluster.Node(node)].Admitted!.Value, id, false);
        return StartPermits.Decide(_cluster.State, _cluster.State, request, _cluster.Seen(), _cluster.Settings);
    }
}
