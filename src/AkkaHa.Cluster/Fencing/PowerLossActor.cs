using System.Collections.Immutable;
using Akka.Actor;
using AkkaHa.Cluster.StateLog;
using AkkaHa.Core.Decisions.Failures;
using AkkaHa.Core.Membership;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Devices.Fencing;

namespace AkkaHa.Cluster.Fencing;

/// <summary>The fence devices of a silent member read off. <c>ReadAt</c> is as in <see cref="FenceProven"/>.</summary>
internal sealed record PowerLossFound(ResolverStep.ReadPower Reading, ImmutableList<string> Devices, TimeSpan ReadAt)
    : INoSerializationVerificationNeeded;

/// <summary>The same, but another node is silent too, and the devices cannot say which host they control.</summary>
internal sealed record PowerLossSuspected(NodeName Node) : INoSerializationVerificationNeeded;

/// <summary>
/// Executes <see cref="PowerLoss"/>: reads a silent member's power, and notifies its parent if it is off. It reads only
/// devices that can prove a node off, and switches nothing.
/// </summary>
internal sealed class PowerLossActor : TimedActor
{
    private sealed record ReadAgain(int Level, int Number) : INoSerializationVerificationNeeded;

    private sealed record LevelRead(int Level, int Number, PowerRound Round) : INoSerializationVerificationNeeded;

    private sealed record LevelIdentified(int Level, ImmutableList<SystemUuid?> Uuids) : INoSerializationVerificationNeeded;

    private readonly LocalNode _node;
    private readonly FenceDevices _fencing;
    private readonly ResolverStep.ReadPower _reading;
    private readonly TimeSpan _pause;
    private readonly bool _asksHost;
    private readonly Dictionary<int, TimeSpan> _readAt = [];
    private ImmutableList<ImmutableList<IFenceDevice>> _levels = [];
    private PowerLoss _loss;

    /// <summary>Reads all levels in parallel, so that a dead device in one does not delay the others.</summary>
    /// <param name="node">This node.</param>
    /// <param name="fencing">Its fence devices.</param>
    /// <param name="reading">The member to read.</param>
    /// <param name="times">How many consecutive readings must be off.</param>
    /// <param name="pause">The interval between readings.</param>
    /// <param name="asksHost">
    /// Whether to probe the host too. That takes time, and is unnecessary if a fence follows, which probes it anyway.
    /// </param>
    public PowerLossActor(
        LocalNode node, FenceDevices fencing, ResolverStep.ReadPower reading, int times, TimeSpan pause, bool asksHost)
    {
        (_node, _fencing, _reading, _pause, _asksHost) = (node, fencing, reading, pause, asksHost);
        _loss = new PowerLoss(Levels: 0, times);
        Receive<ReplicaStatus>(m => Read(m.Committed));
        Receive<ReadAgain>(m => Read(m.Level, m.Number));
        Receive<LevelRead>(m => Do(
            _loss.WasRead(
                m.Number,
                m.Round.About(Target, m.Level).Verdict,
                PowerLoss.OthersAnswer(_node.Self, Target, _node.Nodes.Keys, _node.IsAnswering)),
            m.Level, m.Number));
        Receive<LevelIdentified>(OnIdentified);
        Receive<Status.Failure>(_ => Do(_loss.Fail()));
        Receive<ReceiveTimeout>(_ => Context.Stop(Self));
    }

    private NodeName Target => _reading.Member.Node;

    protected override void PreStart()
    {
        // The replica knows which devices are trusted. If it does not reply, nothing is read.
        Context.SetReceiveTimeout(_asksHost ? PowerLoss.LongReadTimeout : PowerLoss.ReadTimeout);
        Context.ActorSelection($"/user/{ActorNames.Replica}").Tell(ReplicaStatusRequest.Instance);
    }

    private void Read(ClusterState committed)
    {
        _levels = _fencing.PowerLevels(Target, committed);
        _loss = _loss with { Levels = _levels.Count };
        for (var level = 0; level < _levels.Count; level++)
            Read(level, number: 1);
        if (_levels.IsEmpty)
            Context.Stop(Self);
    }

    private void Read(int level, int number)
    {
        ImmutableList<LevelDevice> uses = [.. LevelDevice.Of(Target, level, _levels[level])];
        _readAt[level] = _node.BootTime();
        var devices = PowerReader.PollAsync(uses, Stopped);
        var reading = _asksHost ? _fencing.Power.WithHostAsync(Target, devices, Stopped) : devices;
        reading.PipeTo(Self, Self, round => new LevelRead(level, number, round));
    }

    private void OnIdentified(LevelIdentified identified)
    {
        var isTarget = _fencing.Owners.AreConfirmed(Target, _levels[identified.Level], identified.Uuids);
        if (!isTarget && identified.Uuids.TrueForAll(uuid => uuid is null))
            Context.System.EventStream.Publish(new PowerLossSuspected(Target));
        Do(_loss.Identified(isTarget), identified.Level);
    }

    private void Do((PowerLoss Next, PowerLossStep Step) turn, int level = 0, int number = 0)
    {
        _loss = turn.Next;
        switch (turn.Step)
        {
            case PowerLossStep.Wait:
                break;
            case PowerLossStep.ReadAgain:
                Timers.StartSingleTimer(level, new ReadAgain(level, number + 1), _loss.Pause(_pause));
                break;
            case PowerLossStep.Identify:
                Task.WhenAll(_levels[level].Select(d => d.IdentifyAsync(Target, Stopped)))
                    .PipeTo(Self, Self, uuids => new LevelIdentified(level, [.. uuids]));
                break;
            case PowerLossStep.Found:
                Context.Parent.Tell(new PowerLossFound(_reading, _levels[level].ConvertAll(d => d.Name), _readAt[level]));
                Context.Stop(Self);
                break;
            case PowerLossStep.GiveUp:
                Context.Stop(Self);
                break;
            default:
                throw new InvariantViolation($"{turn.Step} is no known step of a power reading");
        }
    }
}
