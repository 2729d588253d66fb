using AkkaHa.Core.Decisions.Crm;
using AkkaHa.Core.Log;
using AkkaHa.Core.State;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Api;

/// <summary>Which role a message to a node's gateway needs.</summary>
internal static class Permissions
{
    /// <summary>The role; null for what nobody sends to a gateway.</summary>
    public static Role? Needed(object message) => message switch
    {
        StatusRequest or ResourceQuery or ExplainRequest or PlanRequest or DrillQuery or EventsRequest or HistoryRequest or StorageStatusRequest or LastFenceTestRequest or QuorumRequest or FoundGuestsRequest => Role.Viewer,
        RollingQuery or ActivityQuery or ProtectionQuery or ChecklistQuery => Role.Viewer,
        RebalanceRequest request => request.Applies ? Role.Operator : Role.Viewer,
        // It speaks to the fence devices.
        FenceTestRequest => Role.Operator,
        Submit submit when Submissions.MayBeGiven(submit.Command) => Needed(submit.Command),
        ConfirmOff or InitCluster or ChangeVoter or ForceExpected or ReadinessRequest => Role.Admin,
        IConfigRequest or ChangeNode => Role.Admin,
        _ => null,
    };

    private static Role Needed(LogCommand command) => command is SetRequested or ClearError or MoveResource or Thaw or SetMaintenance or BeginLeave or CancelLeave or ReleaseNode or StopDrill or StopRolling
        ? Role.Operator
        : Role.Admin;
}
