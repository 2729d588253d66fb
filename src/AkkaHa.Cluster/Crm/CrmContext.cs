using Akka.Actor;
using AkkaHa.Cluster.Events;
using AkkaHa.Core.Decisions;
using AkkaHa.Core.Decisions.Problems;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Guests;
using AkkaHa.Devices.Drills.Canary;
using AkkaHa.Devices.Host.Hypervisors;
using AkkaHa.Devices.Storage;

namespace AkkaHa.Cluster.Crm;

/// <summary>The devices that only the CRM uses; each is null if this node has none.</summary>
internal sealed record CrmDevices(
    IStorageFence? StorageFence, IDiskCheck? DiskCheck, ICanaryReader? Canaries, StorageReleasers Releasers,
    bool MeasuresLoad, Action<Intervention>? OnIntervention = null)
{
    public IPlatformHa? PlatformHa { get; init; }
}

/// <summary>The context shared by the parts of the CRM, which all run inside its actor.</summary>
internal sealed record CrmContext(
    LocalNode Node, Func<ManagerSettings> CurrentSettings, IActorContext Actor, IActorRef Events)
{
    public ManagerSettings Settings => CurrentSettings();

    public TimeSpan Now => Actor.System.Scheduler.MonotonicClock;

    public DateTimeOffset HostClock => Actor.System.Scheduler.Now;

    public IActorRef Self => Actor.Self;

    public void Tell(NodeName node, string actor, object message) =>
        Actor.ActorSelection(Node.PathOn(node, actor)).Tell(message);

    public void TellLrm(NodeName node, object message) => Tell(node, ActorNames.Lrm, message);

    public static RecordEvent EventOf(ProblemAlert alert, Epoch epoch) =>
        new(alert.Event, alert.Subject, alert.Text, epoch) { Key = alert.Key, Severity = alert.Severity };

    public void Record(ProblemAlert alert, Epoch epoch) => Events.Tell(EventOf(alert, epoch));

    public void Record(string kind, string subject, string text, Epoch epoch) =>
        Events.Tell(new RecordEvent(kind, subject, text, epoch));
}
