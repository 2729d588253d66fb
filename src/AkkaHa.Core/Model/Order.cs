namespace AkkaHa.Core.Model;

/// <summary>A command to an LRM: it names the session it is for and carries the token of its commit.</summary>
/// <param name="Session">The session that shall carry it out; every other one refuses it.</param>
/// <param name="Id">The resource.</param>
/// <param name="Token">The token of the committed entry behind it.</param>
internal abstract record Order(Session Session, ResourceId Id, Token Token)
{
    /// <summary>The epoch of the CRM that gives it: void where a majority has promised a higher one.</summary>
    public Epoch Epoch { get; init; }

    /// <summary>Whether it is newer than all that is known of the resource: an older one may come late, or twice, and is never carried out.</summary>
    /// <param name="known">The highest token that is known.</param>
    public bool IsAbove(Token known) => Token > known;

    /// <summary>Whether it is to be carried out.</summary>
    /// <param name="known">The highest token that is known.</param>
    /// <param name="stand">How the guest stands.</param>
    public bool IsDue(Token known, GuestState stand) =>
        IsAbove(known) || (this is Stop { IsRepeated: true } && Token == known && stand is GuestState.StopFailed or GuestState.Running);

    /// <summary>Start the guest, or confirm that it runs.</summary>
    public sealed record Start(Session Session, ResourceDefinition Definition, Token Token) : Order(Session, Definition.Id, Token)
    {
        /// <summary>Whether it ran there already. One that has ended meanwhile is not started by this: it may live on where somebody has moved it.</summary>
        public bool IsConfirmation { get; init; }

        /// <summary>Whether a guest that runs there already is known to have these disks, so that their owner records are to name it.</summary>
        public bool ClaimsDisks { get; init; }
    }

    /// <summary>Stop the guest.</summary>
    public sealed record Stop(Session Session, ResourceId Id, Token Token) : Order(Session, Id, Token)
    {
        /// <summary>How long it may take to shut down before it is killed; null for the node's configured time.</summary>
        public TimeSpan? Within { get; init; }

        /// <summary>Whether it was carried out before and has not ended the copy. It is carried out again then, though its token is known.</summary>
        public bool IsRepeated { get; init; }

        /// <summary>The guest's memory, on which the node's configured time may depend.</summary>
        public int MemoryMib { get; init; }

        /// <summary>How long it may take to exit after a kill; null for the limit that the node knows.</summary>
        public TimeSpan? KillTimeout { get; init; }
    }

    /// <summary>Wait, paused, for the guest to arrive from another node, and report the address that it is to be sent to.</summary>
    public sealed record Receive(Session Session, ResourceDefinition Definition, Token Token) : Order(Session, Definition.Id, Token);

    /// <summary>Copy the guest to that address until it stands still at the switch-over.</summary>
    public sealed record Send(Session Session, ResourceId Id, Token Token, string Address) : Order(Session, Id, Token)
    {
        /// <summary>What the destination has made its copy from, where the log may not know what the guest was started with; null where it knows.</summary>
        public ResourceDefinition? ReceivedAs { get; init; }

        /// <summary>Who is to get <see cref="SourceLeft"/>; null while a node would not understand that.</summary>
        public Session? Target { get; init; }

        /// <summary>The guest's memory, on which the migration's timeout may depend.</summary>
        public int MemoryMib { get; init; }
    }

    /// <summary>Hand the guest over; answer whether it departed or runs on here.</summary>
    public sealed record Complete(Session Session, ResourceId Id, Token Token) : Order(Session, Id, Token);

    /// <summary>Let the guest that has arrived run; if it has not arrived whole, end its copy.</summary>
    public sealed record Continue(Session Session, ResourceDefinition Definition, Token Token) : Order(Session, Definition.Id, Token);

    /// <summary>Give a migration away up, let the guest run on if it lives here, and answer; start nothing.</summary>
    public sealed record Resume(Session Session, ResourceId Id, Token Token) : Order(Session, Id, Token)
    {
        /// <summary>What the guest is known to run with, so that the owner records of its disks are to name it; null where they are left alone.</summary>
        public ResourceDefinition? RunsAs { get; init; }
    }

    /// <summary>Take over the token and answer how the guest stands; change nothing.</summary>
    public sealed record Attest(Session Session, ResourceId Id, Token Token) : Order(Session, Id, Token);
}
