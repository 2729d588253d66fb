using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using Akka.Actor;
using AkkaHa.Cluster.Events;
using AkkaHa.Cluster.StateLog;
using AkkaHa.Core.Model;
using AkkaHa.Core.Node;
using AkkaHa.Devices.Inventory;
using AkkaHa.Protocol.Lrm;

namespace AkkaHa.Cluster.Lrm;

/// <summary>Gives the hypervisor the resource list, so that it recognizes manual starts and migrations.</summary>
internal sealed class KnownDefinitions(LrmContext lrm, IActorRef crm)
{
    public sealed record ReplicaLate;

    // A change of one guest registers all of them again.
    private readonly ConditionalWeakTable<ResourceDefinition, GuestTraits> _fingerprints = [];
    private ImmutableArray<ResourceDefinition>? _definitions;
    private long _digest;
    private bool _knowsUnlogged;
    private Action? _pendingScan;

    public ImmutableArray<ResourceDefinition> All => _definitions ?? [];

    /// <summary>
    /// Fetches the resource list from the local replica, then runs <paramref name="scan"/>. A copy of a guest is
    /// recognized by its UUID and disks, whatever its name.
    /// </summary>
    public void Fetch(Action scan, TimeSpan timeout)
    {
        if (lrm.VmHost is not ICopyFinder)
        {
            scan();
            return;
        }

        _pendingScan = scan;
        lrm.Replica.Tell(ReplicaStatusRequest.Instance);
        lrm.Timers.StartSingleTimer("definitions", new ReplicaLate(), timeout);
    }

    public void OnReplica(ReplicaStatus replica)
    {
        ImmutableArray<ResourceDefinition> logged =
            [.. LocalManager.GuestsOf(replica.Committed).Select(r => r.Recognized)];
        var (isLogTaken, isCrmAsked) = LocalManager.ListOfGuests(
            lrm.Node.Self,
            replica.Configuration,
            isLearner: replica.Learns is not null,
            isLogged: !logged.IsEmpty,
            hasReceivedList: lrm.VmHost is not ICopyFinder { KnowsGuests: false });
        if (isLogTaken && !IsKnown(logged))
        {
            Keep(logged);
            _knowsUnlogged = (lrm.VmHost as ICopyFinder)?.KnowAlso(FingerprintsOf(logged)) == true;
        }

        // The log may be behind, and the watchdog must not forget a guest because of that. Only the CRM removes one.
        if (isCrmAsked || _knowsUnlogged)
            crm.Tell(new KnownGuestsRequest(_knowsUnlogged ? 0 : _digest));
        ResumeScan();
    }

    public void OnKnownGuests(KnownGuests known)
    {
        (_digest, _knowsUnlogged) = (known.Digest, false);
        Keep(known.Guests);
        (lrm.VmHost as ICopyFinder)?.Know(FingerprintsOf(known.Guests));
    }

    public void ResumeScan()
    {
        if (_pendingScan is not { } scan)
            return;
        _pendingScan = null;
        lrm.Timers.Cancel("definitions");
        scan();
    }

    private void Keep(ImmutableArray<ResourceDefinition> definitions)
    {
        _definitions = definitions;
        lrm.Actor.Local(ActorNames.Events).Tell(new NameGuests(definitions));
    }

    private bool IsKnown(ImmutableArray<ResourceDefinition> definitions) =>
        _definitions is { } known && definitions.SequenceEqual(known, (one, other) => ReferenceEquals(one, other));

    private List<GuestTraits> FingerprintsOf(ImmutableArray<ResourceDefinition> definitions) =>
        [.. definitions.Select(guest => _fingerprints.GetOrAdd(guest, each => GuestTraits.Of(VmDefinitions.Of(each))))];
}
