namespace AkkaHa.Devices.Linux.Processes;

/// <summary>What survives a power cut once a file has been replaced.</summary>
internal enum Durability
{
    /// <summary>Nothing is flushed, because the file need not outlive the boot.</summary>
    None,

    /// <summary>The old content or the new one, but never a part.</summary>
    Whole,

    /// <summary>The new content.</summary>
    Committed,
}

/// <summary>How an <see cref="AtomicFile"/> is written.</summary>
/// <param name="Durability">What is flushed.</param>
/// <param name="IsPrivate">Whether only its owner can ever open it. Otherwise the umask decides.</param>
internal sealed record FileStyle(Durability Durability, bool IsPrivate)
{
    public const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    public const UnixFileMode Searchable =
        UnixFileMode.UserExecute | UnixFileMode.GroupExecute | UnixFileMode.OtherExecute;

    public static FileStyle Plain { get; } = new(Durability.None, IsPrivate: false);

    /// <summary>For what only AkkaHa reads, during this boot.</summary>
    public static FileStyle Runtime { get; } = new(Durability.None, IsPrivate: true) { IsChecked = true };

    public static FileStyle Durable { get; } = new(Durability.Committed, IsPrivate: false);

    public static FileStyle Secret { get; } = new(Durability.Committed, IsPrivate: true);

    /// <summary>For what only AkkaHa writes, and reads as a <see cref="CheckedFile"/>.</summary>
    public static FileStyle Checked { get; } = Durable with { IsChecked = true };

    public static FileStyle CheckedSecret { get; } = Secret with { IsChecked = true };

    /// <summary>For a guest's state. swtpm runs as another user, and must be able to traverse the directory.</summary>
    public static FileStyle GuestState { get; } =
        new(Durability.Whole, IsPrivate: true) { DirectoryMode = OwnerOnly | Searchable };

    /// <summary>For Proxmox's cluster file system, which sets modes itself and commits each write.</summary>
    public static FileStyle Pmxcfs { get; } = Plain with { DraftSuffix = ".tmp.akkaha" };

    /// <summary>Whether it gets a checksum.</summary>
    public bool IsChecked { get; init; }

    /// <summary>The mode that it has before it gets its name, whatever the umask.</summary>
    public UnixFileMode? Mode { get; init; }

    /// <summary>The user who owns it before it gets its name; null for this process's.</summary>
    public uint? Owner { get; init; }

    /// <summary>The mode of the directories that are created for it; null if they must exist.</summary>
    public UnixFileMode? DirectoryMode { get; init; }

    /// <summary>Ends the name of the draft. Null gives each of several writers a draft of its own.</summary>
    public string? DraftSuffix { get; init; } = ".new";
}
