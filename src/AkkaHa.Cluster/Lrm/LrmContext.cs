using Akka.Actor;
using Akka.Event;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Drills;
using AkkaHa.Devices.Fencing.SelfFence;
using AkkaHa.Devices.Host;
using AkkaHa.Devices.Host.Health;
using AkkaHa.Devices.Host.Hypervisors;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Linux.Host;
using AkkaHa.Devices.Storage;

namespace AkkaHa.Cluster.Lrm;

/// <summary>The devices that run this node's guests, and the limits for their migrations.</summary>
internal sealed record GuestDevices(
    IVmHost VmHost, ILeaseGuard Guard, IGuestChecker? Checker, IDiskOwnership? Ownership,
    MigrationLimits Migration, MigrationDeadline MigrationDeadline, string? MigrationHost)
{
    /// <inheritdoc cref="NodeContext.AwaitRelease" />
    public Func<ResourceId, Task>? AwaitRelease { get; init; }

    public bool IsArmed => Guard.LeaseFreeSince is null;
}

/// <summary>The devices that act on the host itself. The fault injector changes on a reload.</summary>
internal sealed record HostDevices(
    ILoadMeter? LoadMeter, IHostJobs? Jobs, Func<INodeFaults?> Faults, IUplinkCheck? Uplinks);

/// <summary>The result of a device call that needs only a line in the log, or nothing if the text is null.</summary>
internal sealed record LrmWarning(string? Text);

/// <summary>The context shared by the parts of the LRM, which all run inside its actor.</summary>
internal sealed record LrmContext(
    LocalNode Node, IVmHost VmHost, IActorContext Actor, IWithTimers Owner, CancellationToken Stopped)
{
    public ILoggingAdapter Log { get; } = Actor.GetLogger();

    public ITimerScheduler Timers => Owner.Timers;

    public ActorSelection Replica => Actor.ActorSelection(Node.PathOn(Node.Self, ActorNames.Replica));

    /// <summary>Sends the result of a device call, or the text of its failure, to the LRM as a message.</summary>
    public void Await<T>(Task<T> work, Func<T, object> done, Func<string, object> failed) =>
        work.PipeTo(Actor.Self, Actor.Self, done, cause => failed(cause.Message));

    public void Warn(string? text)
    {
        if (text is not null)
            Log.Warning("{0}: {1}", Node.Self, text);
    }
}
