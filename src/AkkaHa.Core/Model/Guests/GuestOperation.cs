namespace AkkaHa.Core.Model.Guests;

/// <summary>The kinds of <see cref="GuestOperation"/>. The numbers are part of the wire format.</summary>
internal enum OperationKind
{
    /// <summary>A task of the platform that ends by itself, and may replace the guest's process.</summary>
    Task = 0,

    /// <summary>A lock or mount that nothing works on. It lasts until an operator ends it.</summary>
    Lock = 1,

    /// <summary>A tool reads its disks, and decides when that ends.</summary>
    Backup = 2,

    /// <summary>A disk is being copied or merged.</summary>
    BlockJob = 3,

    /// <summary>A snapshot, a save or a dump is being written.</summary>
    Snapshot = 4,

    /// <summary>A tool has started it paused, usually to read its disks. It has not run.</summary>
    PausedStart = 5,

    /// <summary>Its memory is in a file, and it has no process until that is restored.</summary>
    Saved = 6,

    /// <summary>A person or a script has paused it, perhaps to copy its disks. A migration would resume it.</summary>
    Pause = 7,
}

/// <summary>
/// What a guest's platform, or a tool that uses the platform, is doing with it. Drivers report it, and
/// <see cref="OperationRule"/> says what AkkaHa does meanwhile.
/// </summary>
/// <param name="Kind">Its kind.</param>
/// <param name="Text">A phrase that follows "waits for", with the command that ends it if it needs one.</param>
internal sealed record GuestOperation(OperationKind Kind, string Text)
{
    public static GuestOperation Pause { get; } = new(OperationKind.Pause, "the end of its manual pause");

    /// <summary>Whether the platform keeps the saved memory, and the guest's next start there can restore it.</summary>
    public bool IsManagedSave { get; init; }

    public OperationRule Rule => OperationRule.Of(Kind);
}
