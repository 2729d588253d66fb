namespace AkkaHa.Core.Model.Disks;

/// <summary>How a storage's probe fails, which determines what that says about the guests.</summary>
internal enum StorageFault
{
    /// <summary>All its guests count as failed: a drill simulates the loss, or the node is of version 0.6.0.</summary>
    Assumed,

    /// <summary>The cause may concern only the daemon, such as its login, its permissions or a lazy unmount.</summary>
    Refused,

    /// <summary>There is no answer in time.</summary>
    Hang,

    /// <summary>The mount or device that the guests use too returns I/O errors.</summary>
    IoError,
}
