using AkkaHa.Client;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Core.State.Maintenance;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Node.Answers;

/// <summary>Converts the cluster's shutdown and options to and from the API's records.</summary>
internal static class ClusterAnswers
{
    public static BeginShutdown ToCommand(NewClusterShutdown request) =>
        new(Time.FromApi(request.WithinSeconds, "withinSeconds"), request.PowerOff);

    public static SetOptions ToCommand(AutomationChange change) => new(
        change.AdmissionControl,
        change.AutoProtect,
        Time.FromApi(change.AutoProtectAfterSeconds, "autoProtectAfterSeconds"),
        change.ReserveZone);

    public static ClusterShutdown Of(ShutdownStatus status) => status.Plan is not { } plan
        ? new(null, 0, 0, 0, PowerOff: false, [])
        : new(
            plan.At,
            plan.Within.TotalSeconds,
            plan.GuestDeadline.TotalSeconds,
            plan.TimeNeeded.TotalSeconds,
            plan.PowersOff,
            [.. plan.Stages.Select((stage, index) => StageOf(stage, index < status.FinishedStages))]);

    public static ClusterAutomation Of(OptionsReply reply) => new(
        reply.Options.AdmissionControl,
        reply.Options.AutoProtect,
        reply.Options.AutoProtectAfter.TotalSeconds,
        reply.Skipped.ConvertAll(
            guest => new UnprotectedGuest(guest.Name, guest.Node.Value, guest.Kind.Word(), guest.Reason)))
    {
        ReserveZone = reply.Options.ReservesZone,
    };

    private static ClusterShutdownStage StageOf(ShutdownStage stage, bool isFinished) => new(
        [.. stage.Guests.Keys.Select(id => $"{id}")],
        Math.Round(stage.StartsBy.TotalSeconds, 1),
        stage.Guests.Values.Max().TotalSeconds,
        isFinished);
}
