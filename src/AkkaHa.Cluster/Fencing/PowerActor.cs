using System.Collections.Immutable;
using Akka.Actor;
using AkkaHa.Core.Decisions.Failures;
using AkkaHa.Core.State;
using AkkaHa.Devices.Fencing;

namespace AkkaHa.Cluster.Fencing;

/// <summary>Executes one <see cref="PowerOperation"/> with the node's fence devices.</summary>
internal sealed class PowerActor : TimedActor
{
    private sealed record Switched(ImmutableList<IFenceDevice> Devices, ImmutableList<FenceOutcome> Outcomes);

    private sealed record Broken(Exception Cause);

    private readonly LocalNode _node;
    private readonly FenceDevices _fencing;
    private readonly PowerTask _task;
    private readonly ImmutableList<ImmutableList<IFenceDevice>> _levels;
    private PowerOperation _operation;

    public PowerActor(LocalNode node, FenceDevices fencing, PowerTask task)
        : this(node, fencing, task, fencing.Levels.GetValueOrDefault(task.Node, []))
    {
    }

    public PowerActor(
        LocalNode node, FenceDevices fencing, PowerTask task, ImmutableList<ImmutableList<IFenceDevice>> levels)
    {
        (_node, _fencing, _task, _levels) = (node, fencing, task, levels);
        _operation = new PowerOperation(
            node.Self,
            task,
            [.. _levels.Select(level => level.Select(d => d.Name).ToImmutableList())],
            node.Times.FenceRetryMin);
        Receive<Proceed>(OnProceed);
        Receive<Switched>(m => _operation = _operation.Switched(
            [.. m.Outcomes.Zip(m.Devices, (outcome, device) =>
                (outcome.IsVerified, device.ProvesOff, outcome.Detail))]));
        Receive<Broken>(m => _operation = _operation.Switched(isDone: false, $"a device could not be used: {m.Cause.Message}"));
    }

    private void OnProceed(Proceed permission)
    {
        if (_operation.Result is not null)
            return;
        (_operation, var use) = _operation.Proceed(
            Now,
            permission.Until,
            name => _fencing.Refusal(_task.Node, Device(name), permission.Distrusted));
        if (_operation.Result is { } result)
            Context.Parent.Tell(
                new PowerEnded(new PowerResult(_task, result)) { HasFailed = !_operation.HasSucceeded });
        if (use.IsEmpty)
            return;
        ImmutableList<IFenceDevice> devices = [.. use.Select(Device)];
        Context.Parent.Tell(new FenceProgress(
            _task.Node,
            $"{string.Join(Proof.And, use)} is powering {_task.Node} {(_task.Request.IsOn ? "on" : "off")}"));
        var switching = devices.Select(d =>
            _task.Request.IsOn ? d.OnAsync(_task.Node, Stopped) : d.OffAsync(_task.Node, Stopped));
        Task.WhenAll(switching)
            .PipeTo(Self, Self, outcomes => new Switched(devices, [.. outcomes]), cause => new Broken(cause));
    }

    private IFenceDevice Device(string name) => _levels.SelectMany(level => level).First(d => d.Name == name);
}
