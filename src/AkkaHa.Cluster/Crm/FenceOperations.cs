using Akka.Actor;
using AkkaHa.Cluster.Fencing;
using AkkaHa.Cluster.Leases;
using AkkaHa.Core.Decisions;
using AkkaHa.Core.Decisions.Crm;
using AkkaHa.Core.Decisions.Failures;
using AkkaHa.Core.Model;

namespace AkkaHa.Cluster.Crm;

/// <summary>Hands lost nodes to the actors that prove them dead, and tracks their progress.</summary>
internal sealed class FenceOperations(CrmContext crm, CrmLog log, FenceDevices fencing, CrmDevices devices)
{
    private readonly IActorRef _devices =
        crm.Actor.ActorOf(Props.Create(() => new FencingSupervisor(crm.Node, fencing, crm.Events)), "fencing");

    private readonly IActorRef _bounds = crm.Actor.ActorOf(Props.Create(() => new BoundActor(crm.Node)), "bounds");
    private readonly Dictionary<NodeName, FenceProgress> _deviceProgress = [];
    private readonly Dictionary<NodeName, string> _boundProgress = [];

    public StorageFenceOperations? Storages { get; } =
        devices.StorageFence is { } storage ? new(crm, log, storage) : null;

    public StorageReleaseEffects Releases { get; } = new(crm, log, fencing, devices.Releasers);

    public void OnProgress(FenceProgress progress) => _deviceProgress[progress.Node] = progress;

    public void OnProgress(BoundProgress progress) => _boundProgress[progress.Node] = progress.Text;

    public Dictionary<NodeName, FenceProgress> Progress() => _deviceProgress.Values
        .Concat(_boundProgress.Concat(Storages?.Progress ?? []).Select(each => new FenceProgress(each.Key, each.Value)))
        .Where(progress => progress.Text.Length > 0)
        .GroupBy(progress => progress.Node)
        .ToDictionary(node => node.Key, node => node.Aggregate((one, other) =>
            new(one.Node, $"{one.Text}; {other.Text}", one.NeedsOperator || other.NeedsOperator)));

    public void CarryOut(Observations observed)
    {
        var (committed, leader) = (log.Committed, log.Leader!);
        var until = leader.AuthorityUntil(crm.Node.Times.AuthorityTtl)!.Value;
        // The replica of this node may be behind.
        fencing.Owners.Follow(committed);
        var byDevice = Orders.OpenFences(committed)
            .RemoveAll(task => StorageFences.AreOnlyFence(task.Attempt.Boot.Node, crm.Settings))
            .ConvertAll(task => task with
            {
                EndsByTime = LostNodes.EndsByTime(committed.Nodes[task.Attempt.Boot.Node]),
            });
        _devices.Tell(new OpenFences(byDevice, leader.Epoch, until)
        {
            Power = PowerRequests.Open(committed)
                .RemoveAll(task => task.Request.IsOn && Releases.IsReleasing(task.Node)),
            Distrusted = DistrustedDevices.Of(committed),
            LeadsSince = leader.NoOpIndex,
        });
        _bounds.Tell(new OpenBounds(Orders.OpenBounds(committed), committed.Configuration, leader.Epoch));
        Storages?.CarryOut(observed);
        Releases.CarryOut(observed);
    }

    public void OnCommitted(CommittedEntry committed)
    {
        var isNew = committed.IsApplied && committed.Entry.Epoch == log.Epoch;
        if (isNew && Admissions.Returned(committed.Entry.Command, committed.Before, log.Committed) is { } returned)
            fencing.DevicesOf(returned).ForEach(device => _ = device.WithdrawAsync(returned));
    }

    public void OnDeposed()
    {
        _devices.Tell(new OpenFences([], log.Epoch, TimeSpan.Zero));
        _bounds.Tell(new OpenBounds([], null, log.Epoch));
        _boundProgress.Clear();
    }
}
