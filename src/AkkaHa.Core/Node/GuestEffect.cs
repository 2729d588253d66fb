using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Guests;

namespace AkkaHa.Core.Node;

/// <summary>An action that a <see cref="GuestDriver"/> requests.</summary>
internal abstract record GuestEffect
{
    public sealed record Report(GuestReport Guest) : GuestEffect;

    public sealed record Warn(string Text) : GuestEffect;

    /// <summary>Record that the node had to kill the guest.</summary>
    public sealed record Killed(string Text) : GuestEffect;

    public sealed record NotSent(string Reason) : GuestEffect;

    /// <summary>Run the health check on this process only; null stops the checks.</summary>
    public sealed record MonitorHealth((int Process, HealthCheck Check)? Guest) : GuestEffect;

    /// <summary>Abort a migration's copying, if that is in progress.</summary>
    public sealed record AbortCopy : GuestEffect;

    /// <summary>Abort a start in progress. The guest may have been started elsewhere in the meantime.</summary>
    public sealed record AbortStart : GuestEffect;

    /// <summary>Abandon a shutdown in progress, so that its timeout does not kill the guest.</summary>
    public sealed record AbortStop : GuestEffect;

    /// <summary>Discard a disk's ownership record, whose guest no longer runs with the disk.</summary>
    public sealed record Forget(OwnershipRecord Holder) : GuestEffect;

    /// <summary>Notify a migration's target that it may resume the guest.</summary>
    public sealed record NotifyTarget(SourceLeft Notice) : GuestEffect;

    /// <summary>An asynchronous operation whose result the driver awaits. Only one runs at a time.</summary>
    public abstract record Work : GuestEffect;

    /// <summary>Start the guest. Returns a <see cref="StartOutcome"/>.</summary>
    public sealed record Start(ResourceDefinition Definition, Token Token, bool MayRestoreMemory = false) : Work;

    /// <summary>
    /// Shut the guest down, by default within the node's timeout. Returns a <see cref="StopOutcome"/>.
    /// </summary>
    public sealed record ShutDown(TimeSpan? Within, int MemoryMib = 0, bool IsPowerOff = false) : Work;

    /// <summary>Kill its process. Returns a <see cref="StopOutcome"/>.</summary>
    public sealed record Kill : Work;

    /// <summary>Reset the guest. Returns the problem, or null.</summary>
    public sealed record Reset : Work;

    /// <summary>Create the target of an incoming migration. Returns an <see cref="IncomingOutcome"/>.</summary>
    public sealed record Prepare(ResourceDefinition Definition, Token Token) : Work;

    /// <summary>
    /// Copy the guest up to switchover. Returns a <see cref="MigrationOutcome"/>, as do the next three.
    /// </summary>
    public sealed record Send(Order.Send Order) : Work;

    /// <summary>Complete the migration.</summary>
    public sealed record Complete : Work;

    /// <summary>Abort the migration.</summary>
    public sealed record Cancel : Work;

    /// <summary>Query the migration's stage.</summary>
    public sealed record AskStage : Work;

    /// <summary>Query the guest's state. Returns the <see cref="RunningGuest"/>, or null.</summary>
    public sealed record QueryState : Work;

    /// <summary>Resume a copy that has arrived. Returns a <see cref="StartOutcome"/>.</summary>
    public sealed record Continue(ResourceDefinition Definition, Token Token) : Work;

    /// <summary>Like <see cref="Continue"/>, but the disks' ownership records are written later.</summary>
    public sealed record Resume(ResourceDefinition Definition, Token Token) : Work;

    /// <summary>
    /// Ask the CRM whether the record's guest may still run with the disk. Returns null without an answer.
    /// </summary>
    public sealed record AskAbout(OwnershipRecord Holder) : Work;

    /// <summary>Wait. Returns null.</summary>
    public sealed record Wait(TimeSpan Pause) : Work;
}
