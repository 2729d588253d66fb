using System.Collections.Immutable;
using Akka.Actor;
using AkkaHa.Core.Decisions;
using AkkaHa.Core.Decisions.Failures;
using AkkaHa.Core.Membership;
using AkkaHa.Core.Model.Disks;
using AkkaHa.Core.State;
using AkkaHa.Devices.Storage.Nfs;

namespace AkkaHa.Cluster.Fencing;

/// <summary>The release of a node's NFS locks has ended. Each client has its error; empty after a success.</summary>
internal sealed record NfsReleaseEnded(Proof Proof, ImmutableList<(NfsClient Client, string Error)> Results);

/// <summary>Releases the NFS locks of a node that is proven off. Without a fresh reading, it takes one first.</summary>
internal sealed class NfsReleaseActor : TimedActor
{
    private readonly LocalNode _node;
    private readonly INfsLocks _locks;
    private readonly Proof _proof;
    private readonly ImmutableList<NfsClient> _clients;
    private bool _hasBegun;

    public NfsReleaseActor(
        LocalNode node, FenceDevices fencing, ManagerSettings settings, INfsLocks locks, FenceProven proven,
        ImmutableList<NfsClient> clients)
    {
        (_node, _locks, _proof, _clients) = (node, locks, proven.Proof, clients);
        Receive<PowerLossFound>(m => Release(NfsReleases.ReadPower(m.Devices, settings) ? m.ReadAt : null));
        Receive<Terminated>(_ => OnReaderStopped());
        Receive<NfsReleaseEnded>(m =>
        {
            Context.Parent.Tell(m);
            Context.Stop(Self);
        });

        Release(proven.ReadAt);
        if (_hasBegun)
            return;
        var reading = new ResolverStep.ReadPower(new Peer(_proof.Boot.Node, 0), Now);
        Context.Watch(Context.ActorOf(Props.Create(() => new PowerLossActor(
            node, fencing, reading, PowerWatch.RequiredReadings, PowerWatch.Pause, asksHost: true))));
    }

    private void OnReaderStopped()
    {
        var error = FormattableString.Invariant(
            $"no fence device read {_proof.Boot.Node} as off within {NfsReleases.Window.TotalSeconds} s");
        if (!_hasBegun)
            Self.Tell(new NfsReleaseEnded(_proof, _clients.ConvertAll(client => (client, error))));
    }

    private void Release(TimeSpan? readAt)
    {
        if (NfsReleases.Deadline(readAt, _node.BootTime()) is not { } deadline)
            return;
        _hasBegun = true;
        // All mounts of one server share a client, and two releases of it would cancel each other.
        var calls = _clients.GroupBy(client => (client.Server, client.Owner))
            .Select(same => (Clients: same, Task: _locks.ReleaseAsync(same.First(), deadline))).ToList();
        NfsReleaseEnded Ended() => new(_proof, [.. calls.SelectMany(
            call => call.Clients, (call, client) => (client, call.Task.Exception?.GetBaseException().Message ?? ""))]);
        Task.WhenAll(calls.Select(call => call.Task)).PipeTo(Self, Self, Ended, _ => Ended());
    }
}
