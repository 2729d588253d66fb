using System.Collections.Immutable;
using Akka.Actor;
using AkkaHa.Cluster.Events;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Fencing;

namespace AkkaHa.Cluster.Crm;

/// <summary>The context shared by the parts of the CRM, which all run inside its actor.</summary>
internal sealed record CrmContext(NodeContext Node, IActorContext Actor, IActorRef Events)
{
    public TimeSpan Now => Actor.System.Scheduler.MonotonicClock;

    public IActorRef Self => Actor.Self;

    public ImmutableList<IFenceDevice> FenceDevicesOf(NodeName node) =>
        [.. Node.FenceLevels.GetValueOrDefault(node, []).SelectMany(level => level).Distinct()];

    public void Tell(NodeName node, string actor, object message) =>
        Actor.ActorSelection(Node.PathOn(node, actor)).Tell(message);

    public void TellLrm(NodeName node, object message) => Tell(node, ActorNames.Lrm, message);

    public void Record(string kind, string subject, string text, Epoch epoch) =>
        Events.Tell(new RecordEvent(kind, subject, text, epoch));
}
