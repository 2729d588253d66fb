using System.Collections.Immutable;
using Akka.Actor;
using Akka.Event;
using AkkaHa.Cluster.ConfigSync;
using AkkaHa.Cluster.Events;
using AkkaHa.Cluster.Membership;
using AkkaHa.Core.Decisions.Drills;
using AkkaHa.Core.Decisions.Storages;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Disks;
using AkkaHa.Devices.Storage;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cluster.Storage;

/// <summary>
/// Probes this node's storages, and reports their <see cref="StorageHealth"/> to the LRM and to operators. Each storage
/// is probed independently, so one that hangs blocks only its own probe.
/// </summary>
internal sealed class StorageActor : TimedActor
{
    private sealed record Due(IStorageProbe Probe);

    private sealed record Probed(IStorageProbe Probe, ProbeResult Result);

    private readonly LocalNode _node;
    private readonly NodeStorages _storages;
    private readonly IActorRef _events;
    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly HashSet<IActorRef> _watchers = [];
    private readonly OrderedDictionary<IStorageProbe, StorageHealth> _health = [];
    private DrillStorageOutage _taken;
    private MembershipView _view = MembershipView.Empty;

    /// <summary>Probes immediately: a node must know the status of its storages before it accepts guests.</summary>
    public StorageActor(LocalNode node, NodeStorages storages, IActorRef membership, IActorRef events)
    {
        (_node, _storages, _events) = (node, storages, events);
        membership.Tell(WatchMembership.Instance, Self);
        Receive<MembershipView>(view => _view = view);
        Receive<Due>(m => _health.ContainsKey(m.Probe), m => Probe(m.Probe));
        Receive<Probed>(m => _health.ContainsKey(m.Probe), OnProbed);
        Receive<WatchStorages>(_ =>
        {
            if (_watchers.Add(Sender))
                Context.Watch(Sender);
            Sender.Tell(Statuses());
        });
        Receive<SettingsReloaded>(_ => FollowSettings());
        Receive<InjectStorageFault>(m => _taken = _taken.Apply(m.Lasts, Now));
        Receive<Terminated>(m => _watchers.Remove(m.ActorRef));
        Receive<OwnStoragesRequest>(_ =>
            Sender.Tell(new OwnStorages(_node.Self, [.. _health.Select(s => Status(s.Value, s.Key.Storage))])));
        Receive<StorageStatusRequest>(_ =>
        {
            var (asker, members) = (Sender, _view.Members.Add(_node.Self));
            Action<ImmutableList<OwnStorages>> end = answers => asker.Tell(
                new StorageStatusReport(
                    _node.Self,
                    [.. answers.OrderBy(a => a.Node).SelectMany(a => a.Storages)],
                    members.Except(answers.Select(a => a.Node))),
                ActorRefs.NoSender);
            Context.ActorOf(Props.Create(
                () => new MemberInquiry<OwnStorages>(
                    _node, members, ActorNames.Storage, OwnStoragesRequest.Instance, end)));
        });
    }

    protected override void PreStart()
    {
        Context.System.EventStream.Subscribe(Self, typeof(SettingsReloaded));
        FollowSettings();
    }

    private void FollowSettings()
    {
        var (before, probes) = (_health.ToDictionary(), _storages.Probes());
        _health.Clear();
        foreach (var probe in probes)
        {
            // A storage whose login has changed stays available to its guests until a probe fails.
            var (name, isShared) = (probe.Storage.Name, probe.Storage.IsShared);
            _health[probe] = before.Values.FirstOrDefault(known => known.Storage == name && known.IsShared == isShared)
                ?? new StorageHealth(_node.Self, name, isShared);
            if (!before.ContainsKey(probe))
                Probe(probe);
        }

        foreach (var watcher in _watchers)
            watcher.Tell(Statuses());
    }

    // A probe that could not run, as for lack of processes or descriptors, says nothing about the guests.
    private void Probe(IStorageProbe probe) => probe.ProbeAsync(_storages.Probing.Deadline, Stopped).PipeTo(
        Self, Self, result => new Probed(probe, result),
        cause => new Probed(
            probe, ProbeResult.Failure(StorageFault.Refused, $"the probe could not run: {cause.Message}")));

    private void OnProbed(Probed m)
    {
        var (probe, before) = (m.Probe, _health[m.Probe]);
        var (health, news) = before.After(_taken.Read(m.Result, before.IsShared, Now), _storages.Probing, Now);
        _health[probe] = health;
        foreach (var item in news)
        {
            _log.Log(item.IsGood ? LogLevel.InfoLevel : LogLevel.WarningLevel, null, "{0}", item.Text);
            _events.Tell(new RecordEvent(item.IsGood ? EventKinds.StorageUp : EventKinds.StorageDown, _node.Self.Value, item.Text));
        }

        if (health.Status != before.Status || before.IsAvailable is null)
        {
            foreach (var watcher in _watchers)
                watcher.Tell(Statuses());
        }

        Timers.StartSingleTimer(health.Storage, new Due(probe), _storages.Probing.Interval);
    }

    private StorageStatuses Statuses() =>
        new(_health.Values.ToImmutableSortedDictionary(s => s.Storage, s => s.Status, StringComparer.Ordinal))
        {
            ToleranceWhileDown = _health.Values.Any(s => s.IsAvailable == false) ? _storages.Probing.Tolerance : null,
        };

    private StorageStatus Status(StorageHealth health, StorageDefinition storage) =>
        new(_node.Self, storage.Name, storage.Type.Word(), storage.IsShared)
        {
            IsAvailable = health.Status.RecordsFail ? false : health.IsAvailable,
            Latency = health.LastGood?.Latency,
            UsedBytes = health.LastGood?.UsedBytes,
            TotalBytes = health.LastGood?.TotalBytes,
            LastError = health.LastError ?? "",
        };
}
