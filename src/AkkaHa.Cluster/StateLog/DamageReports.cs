using Akka.Actor;
using Akka.Event;
using AkkaHa.Cluster.Events;
using AkkaHa.Core.Log;
using AkkaHa.Core.Model;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cluster.StateLog;

/// <summary>Reports the damage of this node's replica as an event, and as a problem while it lasts.</summary>
internal sealed class DamageReports(NodeName self, Concerns? concerns)
{
    /// <param name="actor">The replica's actor.</param>
    /// <param name="damage">Null for an intact replica.</param>
    public void Follow(IActorContext actor, string? damage)
    {
        var text = damage is null ? null : DamageTexts.Found(self, damage);
        if (concerns is null || concerns.OfJournal == text)
            return;
        concerns.OfJournal = text;
        Record(actor, text ?? DamageTexts.SetAside(self));
    }

    public void Record(IActorContext actor, string text)
    {
        actor.GetLogger().Warning("{0}", text);
        actor.Local(ActorNames.Events).Tell(new RecordEvent(EventKinds.StateDamaged, self.Value, text));
    }
}
