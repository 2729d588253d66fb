using AkkaHa.Core.Model;

namespace AkkaHa.Core.Node;

/// <summary>What the part that drives one guest wants done.</summary>
internal abstract record GuestEffect
{
    /// <summary>Tell the local resource manager how the guest stands.</summary>
    public sealed record Tell(GuestReport Guest) : GuestEffect;

    /// <summary>Write a warning into the node's log.</summary>
    public sealed record Warn(string Text) : GuestEffect;

    /// <summary>Record that the node had to kill it.</summary>
    public sealed record Killed(string Text) : GuestEffect;

    /// <summary>Record why this node could not send it to another one.</summary>
    public sealed record NotSent(string Reason) : GuestEffect;

    /// <summary>Look after the guest in this process from now on, and after no other; null for none.</summary>
    public sealed record LookAfter((int Process, HealthCheck Check)? Guest) : GuestEffect;

    /// <summary>Break the copying off, if some is under way.</summary>
    public sealed record BreakOff : GuestEffect;

    /// <summary>Break the start off, if one is under way. Somebody may have started the guest elsewhere meanwhile.</summary>
    public sealed record CallBack : GuestEffect;

    /// <summary>Forget the record beside a disk: its guest does not run with it any more.</summary>
    public sealed record Forget(OwnershipRecord Holder) : GuestEffect;

    /// <summary>Tell the target of a migration that it may resume the guest.</summary>
    public sealed record TellTarget(SourceLeft Word) : GuestEffect;

    /// <summary>Something that takes a while; the driver goes on with the answer. There is one at a time.</summary>
    public abstract record Work : GuestEffect;

    /// <summary>Start it: answered by a <see cref="StartOutcome"/>.</summary>
    public sealed record Start(ResourceDefinition Definition, Token Token) : Work;

    /// <summary>Shut it down, in the node's configured time if none is given: answered by a <see cref="StopOutcome"/>.</summary>
    public sealed record ShutDown(TimeSpan? Within, int MemoryMib = 0) : Work;

    /// <summary>End its process: answered by a <see cref="StopOutcome"/>.</summary>
    public sealed record Kill : Work;

    /// <summary>Reset it: answered by what went wrong, or by null.</summary>
    public sealed record Reset : Work;

    /// <summary>Make a copy that waits for it: answered by an <see cref="IncomingOutcome"/>.</summary>
    public sealed record Prepare(ResourceDefinition Definition, Token Token) : Work;

    /// <summary>Copy it to the switch-over: answered by a <see cref="MigrationOutcome"/>, like the three that follow.</summary>
    public sealed record Send(Order.Send Order) : Work;

    /// <summary>Hand it over.</summary>
    public sealed record Complete : Work;

    /// <summary>Give its migration up.</summary>
    public sealed record Cancel : Work;

    /// <summary>Ask where its migration stands.</summary>
    public sealed record AskStage : Work;

    /// <summary>Look at it: answered by the <see cref="RunningGuest"/>, or by null.</summary>
    public sealed record Look : Work;

    /// <summary>Let a copy that has arrived run: answered by a <see cref="StartOutcome"/>.</summary>
    public sealed record Continue(ResourceDefinition Definition, Token Token) : Work;

    /// <summary>The same as <see cref="Continue"/>, but the owner records of its disks are written later.</summary>
    public sealed record Resume(ResourceDefinition Definition, Token Token) : Work;

    /// <summary>Ask the CRM whether the guest of that record may still run with the disk: answered by whether it may, or by null where nobody says.</summary>
    public sealed record AskAbout(OwnershipRecord Holder) : Work;

    /// <summary>Wait a moment: answered by null.</summary>
    public sealed record Wait(TimeSpan Pause) : Work;
}
