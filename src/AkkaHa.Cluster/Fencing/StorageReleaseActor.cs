using System.Collections.Immutable;
using Akka.Actor;
using AkkaHa.Core.Decisions;
using AkkaHa.Core.Decisions.Failures;
using AkkaHa.Core.Membership;
using AkkaHa.Core.Model.Disks;
using AkkaHa.Core.State;
using AkkaHa.Devices.Storage;

namespace AkkaHa.Cluster.Fencing;

/// <summary>A storage was told about a batch of identities. The error is empty after a success.</summary>
internal sealed record BatchReleased(Proof Proof, ImmutableList<StorageIdentity> Batch, string Error);

/// <summary>Every batch of a proof has its result.</summary>
internal sealed record ReleaseEnded(Proof Proof);

/// <summary>Tells the storages that a node is off. Each request needs a fresh reading of the node's power.</summary>
internal sealed class StorageReleaseActor : TimedActor
{
    private sealed record ReadDue;

    private sealed record Answered(ImmutableList<StorageIdentity> Batch, Exception? Error)
        : INoSerializationVerificationNeeded;

    private readonly LocalNode _node;
    private readonly FenceDevices _fencing;
    private readonly StorageReleasers _storages;
    private readonly Proof _proof;
    private readonly TimeSpan _began = Now;
    private readonly List<ImmutableList<StorageIdentity>> _waiting;
    private int _open;
    private TimeSpan? _readAt;
    private bool _isReading;
    private bool _hasReadOff;

    public StorageReleaseActor(
        LocalNode node, FenceDevices fencing, ManagerSettings settings, StorageReleasers storages, FenceProven proven,
        ImmutableList<StorageIdentity> identities)
    {
        (_node, _fencing, _storages, _proof, _readAt) = (node, fencing, storages, proven.Proof, proven.ReadAt);
        _waiting = [.. StorageReleases.Batches(identities)];
        _open = _waiting.Count;
        Receive<ReadDue>(_ => Read());
        Receive<PowerLossFound>(m => OnReadOff(StorageReleases.ReadPower(m.Devices, settings) ? m.ReadAt : null));
        Receive<Terminated>(_ => OnReaderStopped());
        Receive<Answered>(OnAnswered);
        SendOrRead();
        Timers.StartSingleTimer("read", new ReadDue(), StorageReleases.ReadInterval);
    }

    private void OnReadOff(TimeSpan? readAt)
    {
        _readAt = readAt;
        _hasReadOff = TrySend();
    }

    private void OnReaderStopped()
    {
        _isReading = false;
        if (_hasReadOff)
        {
            Timers.StartSingleTimer("read", new ReadDue(), StorageReleases.ReadInterval);
            return;
        }

        _readAt = null;
        var error = FormattableString.Invariant(
            $"no fence device read {_proof.Boot.Node} as off within {StorageReleases.Window.TotalSeconds} s");
        _waiting.ForEach(batch => End(batch, error));
        _waiting.Clear();
    }

    private void OnAnswered(Answered answer)
    {
        if (answer.Error is TimeoutException && StorageReleases.IsRetried(answer.Batch[0], Now - _began))
        {
            _waiting.Add(answer.Batch);
            SendOrRead();
            return;
        }

        End(answer.Batch, answer.Error?.Message ?? "");
    }

    private void SendOrRead()
    {
        if (!TrySend())
            Read();
    }

    private bool TrySend()
    {
        if (StorageReleases.Deadline(_readAt, _node.BootTime()) is not { } deadline)
            return false;
        foreach (var batch in _waiting)
        {
            _storages.ReleaseAsync(batch, deadline)
                .PipeTo(Self, Self, () => new Answered(batch, null), e => new Answered(batch, e));
        }

        _waiting.Clear();
        return true;
    }

    private void Read()
    {
        if (_isReading)
            return;
        (_isReading, _hasReadOff) = (true, false);
        var (node, fencing, reading) = (_node, _fencing, new ResolverStep.ReadPower(new Peer(_proof.Boot.Node, 0), Now));
        Context.Watch(Context.ActorOf(Props.Create(() => new PowerLossActor(
            node, fencing, reading, PowerWatch.RequiredReadings, PowerWatch.Pause, asksHost: true))));
    }

    private void End(ImmutableList<StorageIdentity> batch, string error)
    {
        Context.Parent.Tell(new BatchReleased(_proof, batch, error));
        if (--_open > 0)
            return;
        Context.Parent.Tell(new ReleaseEnded(_proof));
        Context.Stop(Self);
    }
}
