using System.Globalization;
using AkkaHa.Devices.Inventory.Records;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Drivers.Commands;

internal enum GuestAction
{
    /// <summary>Start it, and return when it runs.</summary>
    Start,

    /// <summary>Shut it down, and return when it has stopped.</summary>
    Stop,

    Kill,

    Status,
}

/// <summary>A guest's status according to its command.</summary>
internal enum GuestStatus
{
    /// <summary>The command failed, hung or is missing. The guest must be treated as running.</summary>
    Unknown,

    /// <summary>It runs.</summary>
    Running,

    /// <summary>It does not run.</summary>
    NotRunning,

    /// <summary>It has failed. Its remains must be stopped before it runs anywhere again.</summary>
    Failed,
}

/// <summary>How one kind of command is called, and how its results are interpreted.</summary>
internal abstract class GuestCommands
{
    public abstract string Kind { get; }

    public abstract string Description { get; }

    /// <summary>Whether a stop succeeds if nothing runs. A failed stop then means that something may run.</summary>
    public abstract bool HasIdempotentStop { get; }

    /// <summary>Its configuration, from which <see cref="With"/> recreates it.</summary>
    public abstract IReadOnlyList<string> Origin { get; }

    /// <summary>
    /// Recreates a command from the <see cref="Origin"/> that was recorded at a guest's start. A different command may
    /// not know that guest.
    /// </summary>
    public abstract GuestCommands With(IReadOnlyList<string> origin);

    public abstract ToolCommand Call(GuestAction action, GuestRecord guest, TimeSpan timeout);

    public abstract GuestStatus StatusOf(ToolResult result);

    /// <summary>Whether a status call reports that the software that runs the guests is not installed here.</summary>
    public virtual bool IsNotInstalled(ToolResult result) => false;

    protected static string Number(int value) => value.ToString(CultureInfo.InvariantCulture);
}
