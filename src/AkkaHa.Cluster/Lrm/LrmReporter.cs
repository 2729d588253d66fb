using System.Collections.Immutable;
using Akka.Actor;
using AkkaHa.Cluster.Events;
using AkkaHa.Cluster.Storage;
using AkkaHa.Core.Decisions.Storages;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Disks;
using AkkaHa.Core.Node;
using AkkaHa.Devices.Fencing.SelfFence;
using AkkaHa.Devices.Host.Hypervisors;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cluster.Lrm;

/// <summary>Starts a report with what the host knows about itself, such as its size and its problems.</summary>
internal delegate NodeReport DescribeHost(
    Session session, long sequence, ImmutableSortedDictionary<ResourceId, GuestReport> guests);

/// <summary>Sends the LRM's reports to the CRM, and records the guests killed before the first lease.</summary>
internal sealed class LrmReporter(
    LrmContext lrm, Session session, ILeaseGuard guard, NodeStorages storages, DescribeHost describe, IActorRef crm)
{
    private ImmutableList<ResourceId> _killedUnjoined = [];
    private ImmutableList<MarkView> _marks = storages.MarkViews;
    private long _sequence;

    /// <summary>The CRM that last asked for a report.</summary>
    public IActorRef Asker { get; set; } = ActorRefs.Nobody;

    public ImmutableSortedDictionary<string, StorageSight> Storages { get; set; } =
        storages.Definitions.ToImmutableSortedDictionary(
            s => s.Name, s => new StorageHealth(lrm.Node.Self, s.Name, s.IsShared).Status, StringComparer.Ordinal);

    /// <summary>Null while it is unknown.</summary>
    public ImmutableSortedDictionary<ResourceId, string>? DeadUplinks { get; set; }

    /// <summary>Null until it has been measured.</summary>
    public MemoryUse? Memory { get; set; }

    public void RefreshMarks() => _marks = storages.MarkViews;

    public void Report(LocalManager manager)
    {
        RecordKilledCopies();
        var host = describe(session, ++_sequence, manager.Guests);
        var report = host with
        {
            Standby = host.Standby with { Memory = Memory },
            AsOf = manager.AsOf,
            AuditRound = manager.AuditRound,
            Drivers = [.. lrm.VmHost.Drivers],
            SearchesGuests = lrm.VmHost is IGuestSearch,
            HidesStrangers = lrm.VmHost is IGuestSearch { HidesStrangers: true },
            FindsCopies = true,
            Foreign = manager.Foreign,
            Storages = Storages,
            Marks = _marks,
            DeadUplinks = DeadUplinks ?? ImmutableSortedDictionary<ResourceId, string>.Empty,
            HasCheckedUplinks = DeadUplinks is not null,
            Terms = guard.Terms,
            Freeze = guard.Freeze?.Proposal,
            IsHolding = guard.Freeze?.Hold is { IsInPlace: true },
            LeaseFreeSince = guard.LeaseFreeSince,
            ArmedAt = guard.ArmedAt,
            IsLeaving = manager.IsLeaving,
            SecondCopies = manager.SecondCopies,
            KilledUnjoined = _killedUnjoined,
            MovedByHand = [.. lrm.VmHost.MovedByHand],
        };
        crm.Tell(report);

        // The proxy may fail to locate the CRM, so also reply directly. The CRM ignores the duplicate.
        if (!Asker.Equals(crm))
            Asker.Tell(report);
    }

    public void RecordKilledCopies()
    {
        foreach (var name in guard.TakeKilledBeforeFirstLease())
        {
            var id = name.Replace('-', ':');
            if (ResourceId.TryParse(id, out var killed) && !_killedUnjoined.Contains(killed))
                _killedUnjoined = _killedUnjoined.Add(killed);
            lrm.Actor.Local(ActorNames.Events).Tell(new RecordEvent(EventKinds.GuestKilled, id,
                $"{lrm.Node.Self} had to kill {id}: it was running without a lease before the node joined. "
                + "If it also ran elsewhere, both copies wrote to its disks: check them. "
                + "Disable anything that starts it at boot, such as libvirt's autostart."));
        }
    }
}
