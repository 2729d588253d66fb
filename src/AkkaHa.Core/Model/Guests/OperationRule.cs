using AkkaHa.Core.Model.Problems;

namespace AkkaHa.Core.Model.Guests;

/// <summary>What AkkaHa does during a <see cref="GuestOperation"/>.</summary>
/// <remarks>
/// A start waits for every operation. So does a restart: a driver keeps listing a guest whose process an operation has
/// ended. Neither wait counts as a failure. No operation delays a kill, a fence or a failover.
/// </remarks>
/// <param name="DelaysStop">Whether a shutdown waits for it, up to <see cref="StopDelayFactor"/> stop timeouts.</param>
/// <param name="DelaysMove">Whether moves wait for it.</param>
/// <param name="SuspendsHealthCheck">Whether a failed check is ignored.</param>
/// <param name="WhileHalted">The problem of a guest that it keeps from running, which decides on the alert.</param>
internal sealed record OperationRule(
    bool DelaysStop, bool DelaysMove, bool SuspendsHealthCheck, ProblemKind WhileHalted)
{
    /// <summary>A hung operation would otherwise block all later orders.</summary>
    public const int StopDelayFactor = 10;

    /// <summary>Whether moves also wait if the node is about to shut down, since it may well end soon.</summary>
    public bool DelaysLeave { get; private init; }

    public static OperationRule Of(OperationKind kind) => kind switch
    {
        OperationKind.Task or OperationKind.Snapshot =>
            new(DelaysStop: true, DelaysMove: true, SuspendsHealthCheck: true, ProblemKinds.GuestInTask)
            {
                DelaysLeave = true,
            },
        OperationKind.Backup or OperationKind.BlockJob =>
            new(DelaysStop: false, DelaysMove: true, SuspendsHealthCheck: false, ProblemKinds.GuestPaused)
            {
                DelaysLeave = true,
            },
        OperationKind.PausedStart or OperationKind.Pause =>
            new(DelaysStop: false, DelaysMove: true, SuspendsHealthCheck: false, ProblemKinds.GuestPaused),
        OperationKind.Saved =>
            new(DelaysStop: false, DelaysMove: true, SuspendsHealthCheck: true, ProblemKinds.GuestSaved),
        OperationKind.Lock =>
            new(DelaysStop: false, DelaysMove: false, SuspendsHealthCheck: false, ProblemKinds.GuestPaused),
        _ => throw new InvariantViolation($"the operation {kind} has no rule"),
    };
}
