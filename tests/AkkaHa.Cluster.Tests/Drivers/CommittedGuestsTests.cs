using AkkaHa.Cluster.Crm;
using AkkaHa.Cluster.Drivers;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cluster.Tests.Drivers;

public sealed class CommittedGuestsTests
{
    private readonly List<int> _sent = [];
    private readonly CommittedGuests _guests;
    private GuestListings _crm = new();
    private ClusterState _state = ClusterState.Empty;

    public CommittedGuestsTests()
    {
        var node = new DriverContext(new("pve1"), [], (query, _, _) => AnswerAsync(query), _ => { }, new StillTime());
        _guests = new CommittedGuests(node, includesAll: true);
    }

    [Fact]
    public async Task A_node_is_sent_only_what_has_changed_and_always_ends_with_the_committed_guests()
    {
        Assert.Equal([3], await AfterAsync(() => Commit(101, 103, 104)));
        Assert.Equal([0], await AfterAsync(() => Commit()));
        Assert.Equal([2], await AfterAsync(() => Commit(102, 104)));
        Assert.Equal([0, 3], await AfterAsync(Remove));
        _crm = new();
        Assert.Equal([3], await AfterAsync(() => Commit(103)));

        void Remove()
        {
            Commit();
            _state = _state with { Resources = _state.Resources.Remove(ResourceId.Vm(101)) };
        }
    }

    private void Commit(params int[] numbers)
    {
        var index = Math.Max(_state.AppliedIndex, 0) + 1;
        var changed =
            from id in numbers.Select(ResourceId.Vm)
            let definition = new ResourceDefinition(id, Guid.Empty, "web", 16, 1, [])
            let guest = new ResourceRecord(definition, RequestedState.Stopped, ActualState.Stopped)
            select KeyValuePair.Create(id, guest with { ChangedIndex = index });
        _state = _state with { AppliedIndex = index, Resources = _state.Resources.SetItems(changed) };
    }

    /// <returns>How many guests each answer of the next poll has.</returns>
    private async Task<List<int>> AfterAsync(Action change)
    {
        change();
        _sent.Clear();
        Assert.True(await _guests.RefreshAsync(CancellationToken.None));
        Assert.Equal(_state.Resources.Values, _guests.All);
        return _sent;
    }

    private Task<object> AnswerAsync(object query)
    {
        var reply = (ResourceReply)_crm.Answer((ResourceQuery)query, _state);
        _sent.Add(reply.Resources.Count);
        return Task.FromResult<object>(reply);
    }

    private sealed class StillTime : TimeProvider;
}
