using AkkaHa.Core.Model.Guests;

namespace AkkaHa.Core.Model;

/// <summary>A command to an LRM.</summary>
/// <param name="Session">The session that must execute it. All others refuse it.</param>
/// <param name="Id">The resource.</param>
/// <param name="Token">The token of the committed entry behind it.</param>
internal abstract record Order(Session Session, ResourceId Id, Token Token)
{
    /// <summary>The issuing CRM's epoch. The order is void once a majority has promised a higher one.</summary>
    public Epoch Epoch { get; init; }

    /// <summary>
    /// Whether its token is above the highest known one. An older order is late or a duplicate, and is never executed.
    /// </summary>
    public bool IsAbove(Token known) => Token > known;

    /// <summary>Whether to execute it, given the highest known token and the guest's state.</summary>
    public bool IsDue(Token known, GuestState state) =>
        IsAbove(known)
        || (this is Stop { IsRepeated: true } && Token == known && state is GuestState.StopFailed or GuestState.Running);

    /// <summary>Start the guest, or confirm that it runs.</summary>
    public sealed record Start(Session Session, ResourceDefinition Definition, Token Token)
        : Order(Session, Definition.Id, Token)
    {
        /// <summary>
        /// Whether it only confirms a running guest. A guest that has exited is not restarted, because it may have been
        /// migrated away.
        /// </summary>
        public bool IsConfirmation { get; init; }

        /// <summary>
        /// Whether an already running guest is known to have these disks, and should be named in their ownership
        /// records.
        /// </summary>
        public bool ClaimsDisks { get; init; }

        /// <summary>Whether memory that was saved on this node is valid: the guest has not run since.</summary>
        internal bool MayRestoreMemory { get; init; }
    }

    public sealed record Stop(Session Session, ResourceId Id, Token Token) : Order(Session, Id, Token)
    {
        /// <summary>The shutdown timeout before a kill; null for the node's setting.</summary>
        public TimeSpan? Within { get; init; }

        /// <summary>
        /// Whether an earlier attempt left the copy alive. The order is then executed again, although its token is
        /// known.
        /// </summary>
        public bool IsRepeated { get; init; }

        /// <summary>The guest's memory, on which the node's configured time may depend.</summary>
        public int MemoryMib { get; init; }

        /// <summary>How long it may take to exit after a kill; null for the limit that the node knows.</summary>
        public TimeSpan? KillTimeout { get; init; }

        /// <summary>The storage whose loss is the reason for the kill; null if the order is unconditional.</summary>
        public string? LostStorage { get; init; }

        /// <summary>
        /// Whether an operator has asked for a stop without a shutdown. Unlike the kill of a second copy, or of a guest
        /// without its storage, it may take the time that the platform's own hard stop needs.
        /// </summary>
        public bool IsPowerOff { get; init; }

        /// <summary>This order, or only a report if the guest's storage works again.</summary>
        public Order Rechecked(GuestReport? guest, IReadOnlyDictionary<string, StorageSight> storages) =>
            LostStorage is { } storage && !storages.GetValueOrDefault(storage).HasFailed
            && guest is { State: GuestState.Running, KnowsNoCopy: false }
            && !guest.NeedsNewProcess(storages.GetValueOrDefault(storage))
                ? new Attest(Session, Id, Token) { Epoch = Epoch }
                : this;
    }

    /// <summary>Wait paused for an incoming migration, and report the address for it.</summary>
    public sealed record Receive(Session Session, ResourceDefinition Definition, Token Token)
        : Order(Session, Definition.Id, Token);

    /// <summary>Copy the guest to the address until it pauses at the switch-over.</summary>
    public sealed record Send(Session Session, ResourceId Id, Token Token, string Address) : Order(Session, Id, Token)
    {
        /// <summary>
        /// The definition that the destination used, if the log may not know the one that the guest was started with;
        /// otherwise null.
        /// </summary>
        public ResourceDefinition? ReceivedAs { get; init; }

        /// <summary>The recipient of <see cref="SourceLeft"/>; null while a node would not understand it.</summary>
        public Session? Target { get; init; }

        /// <summary>The guest's memory, on which the migration's timeout may depend.</summary>
        public int MemoryMib { get; init; }
    }

    /// <summary>Hand the guest over, and report whether it migrated away or still runs here.</summary>
    public sealed record Complete(Session Session, ResourceId Id, Token Token) : Order(Session, Id, Token);

    /// <summary>Resume the guest that has arrived, or kill the copy if it is incomplete.</summary>
    public sealed record Continue(Session Session, ResourceDefinition Definition, Token Token)
        : Order(Session, Definition.Id, Token);

    /// <summary>Abort an outgoing migration, resume the guest if it is here, and report. Start nothing.</summary>
    public sealed record Resume(Session Session, ResourceId Id, Token Token) : Order(Session, Id, Token)
    {
        /// <summary>
        /// The definition that the guest is known to run with, for updating its disks' ownership records; null to leave
        /// them alone.
        /// </summary>
        public ResourceDefinition? RunsAs { get; init; }
    }

    /// <summary>Accept the token and report the guest's state. Change nothing.</summary>
    public sealed record Attest(Session Session, ResourceId Id, Token Token) : Order(Session, Id, Token);
}
