using AkkaHa.Cluster.Events;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Drills;
using AkkaHa.Core.State.Drills;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cluster.Crm;

internal static class RehearsalEvents
{
    public static RecordEvent? Of(RehearsalCommand command, Epoch epoch) => command switch
    {
        BeginRehearsal c => new(EventKinds.Drill, "cluster", $"rehearsal of {c.Request.Subject} started", epoch),
        StopRehearsal c => new(EventKinds.Drill, "cluster", $"rehearsal stopped: {c.Why}", epoch),
        RecordRehearsal { Result: var r } =>
            new(r.HasFailed || r.MissesRto ? EventKinds.DrillFailed : EventKinds.Drill, $"{r.Guest}", Text(r), epoch),
        ScheduleRehearsal { Schedule: { Skipped: { } why, Request.Subject: var subject } } =>
            new(EventKinds.DrillFailed, "cluster", $"scheduled rehearsal of {subject} skipped: {why}", epoch),
        _ => null,
    };

    private static string Text(RehearsalResult result) => result.Outcome.Verdict switch
    {
        RehearsalVerdict.NotRehearsed => $"{result.Guest} was not rehearsed",
        RehearsalVerdict.Failed => $"{result.Guest} failed its rehearsal on {result.Node}",
        _ when result.MissesRto => $"{result.Guest} missed its RTO in a rehearsal on {result.Node}",
        RehearsalVerdict.Passed => $"{result.Guest} passed its rehearsal on {result.Node}",
        _ => $"the rehearsal of {result.Guest} on {result.Node} is not verified",
    } + (result.Outcome.Detail is { Length: > 0 } detail ? $": {detail}" : "");
}
